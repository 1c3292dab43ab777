package dev.varve.sql.syntax;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The options given for a sequence or an identity column.
///
/// @param numbers an empty value asks for the default, as `NO MAXVALUE` and a bare `RESTART` do
/// @param owner the table and the column of `OWNED BY`; empty for `NONE`
/// @param name the `SEQUENCE NAME` of an identity column
public record SequenceOptions(
    Map<Option, Optional<Long>> numbers,
    @Nullable Boolean cycle,
    @Nullable TypeName type,
    @Nullable List<Name> owner,
    @Nullable Name name) {
  /// No option.
  public static final SequenceOptions NONE = new SequenceOptions(Map.of(), null, null, null, null);

  /// The options that take a number.
  public enum Option {
    INCREMENT,
    MINVALUE,
    MAXVALUE,
    START,
    RESTART,
    CACHE
  }
}

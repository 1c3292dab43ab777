package dev.varve.sql.plan;

import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a call of `MATCH` reads its query. A bound call has these options as one constant.
///
/// @param natural whether the query is plain text, without operators
/// @param typos whether a word also matches the words that are a few edits away
public record TextOptions(String analyzer, boolean natural, boolean typos) {
  private static final String NATURAL = " natural";
  private static final String TYPOS = " typos";

  /// Reads the result of [#toString].
  public static TextOptions parse(String text) {
    return new TextOptions(text.split(" ", 2)[0], text.contains(NATURAL), text.contains(TYPOS));
  }

  /// Returns the options of a bound `MATCH`, as a condition or as a score, or else null.
  public static @Nullable TextOptions of(Scalar value) {
    int texts = texts(value);
    return texts > 0 && value.arg(texts + 1) instanceof Scalar.Constant(String text, SqlType _)
        ? parse(text)
        : null;
  }

  /// Returns the number of texts that a bound `MATCH` searches, or 0 for any other expression.
  ///
  /// The query and the options follow the texts. A score also has the name of the index whose
  /// statistics it uses, or an empty one, and the row's tenant as text.
  public static int texts(Scalar value) {
    if (!(value instanceof Scalar.Call call) || call.function().routine() != 0) {
      return 0;
    }
    return switch (call.name()) {
      case Scalar.Call.MATCHES -> call.args().size() - 2;
      case Scalar.Call.SCORE -> call.args().size() - 4;
      default -> 0;
    };
  }

  /// Returns the values that a bound `MATCH` searches, as an index would name them.
  public static List<Scalar> searched(Scalar call) {
    return call.args().subList(0, texts(call)).stream()
        .map(text ->
            text instanceof Scalar.Call json && json.name().equals(Scalar.Call.JSON_STRINGS)
                ? json.arg(0)
                : text)
        .toList();
  }

  /// Returns whether a plugin provides the analyzer, which can then fail on some texts.
  public boolean usesPlugin() {
    return analyzer.contains(".");
  }

  @Override
  public String toString() {
    return analyzer + (natural ? NATURAL : "") + (typos ? TYPOS : "");
  }
}

package dev.varve.cli.sql;

import static java.util.Objects.requireNonNull;

import dev.varve.cli.input.InputRecord;
import dev.varve.kv.UsageException;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the type and notation of one input column from all of its values.
final class ColumnProfile {
  private static final int SAMPLE_SIZE = 100;

  private static final class Candidate {
    final Notation notation;
    SqlType type = SqlType.NULL;
    long matches;

    Candidate(Notation notation) {
      this.notation = notation;
    }
  }

  final String name;
  private final @Nullable SqlType declared;
  private final List<Candidate> candidates = new ArrayList<>();
  private @Nullable String ambiguous;
  private @Nullable String outlier;
  private long values;
  private int sampled;
  private int sampledTyped;
  private boolean nested;

  /// `declared` is the column's type if the table exists.
  ColumnProfile(String name, @Nullable SqlType declared, Set<Notation> allowed) {
    this.name = name;
    this.declared = declared;
    allowed.stream()
        .filter(
            n ->
                declared == null
                    || (declared.isNumeric() && n.isNumber())
                    || (declared.isDateTime() && n.isDate()))
        .map(Candidate::new)
        .forEach(candidates::add);
  }

  void observe(String text, InputRecord.Kind kind, boolean json, long line) {
    nested |= kind == InputRecord.Kind.NESTED;
    if (!json && text.isBlank()) {
      return;
    }
    if (candidates.isEmpty()) {
      sample(text, kind, json);
      return;
    }
    values++;
    Object first = null;
    for (Candidate candidate : candidates) {
      Object value = parse(candidate.notation, text, kind, json);
      if (value != null) {
        candidate.matches++;
        candidate.type = requireNonNull(SqlType.common(candidate.type, Values.typeOf(value)));
        if (first != null && ambiguous == null && !first.equals(value)) {
          ambiguous =
              "line "
                  + line
                  + ": "
                  + Values.describe(text)
                  + " in column "
                  + name
                  + " is ambiguous: it can mean "
                  + Values.toText(first)
                  + " or "
                  + Values.toText(value);
        }
        first = value;
      }
    }
    if (declared == null && candidates.removeIf(c -> c.matches < values) && candidates.isEmpty()) {
      outlier =
          "column " + name + " stays text because of " + Values.describe(text) + " in line " + line;
    }
  }

  /// Checks whether a first value that is text is typical of its column.
  private void sample(String text, InputRecord.Kind kind, boolean json) {
    if (values == 1 && sampled < SAMPLE_SIZE) {
      sampled++;
      if (Stream.of(Notation.values()).anyMatch(n -> parse(n, text, kind, json) != null)) {
        sampledTyped++;
      }
    }
  }

  /// JSON has its own numbers and booleans, so its strings never become one.
  private static @Nullable Object parse(
      Notation notation, String text, InputRecord.Kind kind, boolean json) {
    if (kind == InputRecord.Kind.NUMBER) {
      return notation.isNumber()
          ? Notation.POINT.parse(
              text.contains("e") || text.contains("E")
                  ? text.replaceFirst("[eE](?=\\d)", "e+")
                  : text)
          : null;
    }
    return json
            && kind == InputRecord.Kind.TEXT
            && (notation.isNumber() || notation == Notation.BOOLEAN)
        ? null
        : notation.parse(text.strip());
  }

  /// Keeps the notations that read the most values, and returns whether that is the decimal comma.
  boolean finish() {
    long most = candidates.stream().mapToLong(c -> c.matches).max().orElse(0);
    candidates.removeIf(c -> c.matches < most || most == 0);
    return candidates.size() == 1 && candidates.getFirst().notation == Notation.COMMA;
  }

  /// Rejects an ambiguous column. `1.234` is a fraction unless the file also has decimal commas.
  void check(boolean fileHasCommas, Consumer<String> notes) {
    if (outlier != null && !nested && (values > 1 || 2 * sampledTyped > sampled)) {
      notes.accept(outlier);
    }
    if (candidates.size() > 1 && ambiguous != null) {
      Candidate first = candidates.getFirst();
      if (first.notation.isDate()) {
        throw new UsageException(
            ambiguous + "; add --dates dmy or --dates mdy. Nothing was loaded");
      }
      if (fileHasCommas || !candidates.getLast().type.isInteger()) {
        throw new UsageException(
            ambiguous + "; add --decimal point or --decimal comma. Nothing was loaded");
      }
    }
  }

  SqlType type() {
    return declared != null
        ? declared
        : nested ? SqlType.JSON : candidates.isEmpty() ? SqlType.TEXT : candidates.getFirst().type;
  }

  /// Converts a value, and rejects one that the column would round or cut.
  @Nullable Object convert(String text, InputRecord.Kind kind, boolean json) {
    SqlType type = type();
    if (!json && (type.kind() == SqlType.Kind.TEXT ? text.isEmpty() : text.isBlank())) {
      return null;
    }
    if (json && kind == InputRecord.Kind.TEXT && type.kind() == SqlType.Kind.JSON) {
      return Json.of(text);
    }
    Object parsed =
        candidates.isEmpty() ? null : parse(candidates.getFirst().notation, text, kind, json);
    try {
      Object exact = parsed != null ? parsed : Casts.convert(text, SqlType.of(type.kind()));
      Object stored = Casts.convert(exact, type);
      if (stored != exact && !type.isFloat() && Values.compare(stored, exact) != 0) {
        throw new SqlException(
            SqlState.DATA_EXCEPTION, Values.describe(text) + " does not fit type " + type);
      }
      return stored;
    } catch (SqlException e) {
      throw new SqlException(e.state(), "column " + name + ": " + e.reason(), e);
    }
  }
}

package dev.varve.cli.sql;

import static java.util.Objects.requireNonNull;

import dev.varve.cli.input.InputRecord.Kind;
import dev.varve.kv.UsageException;
import dev.varve.sql.load.ExactValues;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the type and notation of one input column from all of its values.
final class ColumnProfile {
  private static final int SAMPLE_SIZE = 100;
  private static final Pattern VERSION_NAME =
      Pattern.compile("(.*_)?(ver|rev|revision|release|firmware)|.*(?<!con|in|di|re)version");

  private static final Set<String> MISSING_NUMBERS = Set.of("NA", "N/A", "n/a", "#N/A");

  private static final Pattern NOT_FINITE =
      Pattern.compile("(?i)\\s*+([-+]?)(nan|inf(?:inity)?)\\s*+");

  /// A float keeps every number of this many characters.
  private static final int FLOAT_CHARS = 15;

  final String name;
  private final @Nullable SqlType declared;
  private final @Nullable CsvDialect csv;
  private final Consumer<String> notes;
  private final List<Reading> readings = new ArrayList<>();
  private @Nullable Structure structure;
  private @Nullable SqlType structured;
  private @Nullable String ambiguous;
  private @Nullable String outlier;

  /// The first mark for a missing number, with its line.
  private @Nullable String missing;

  /// The first NaN or infinity, with its line.
  private @Nullable String notFinite;

  private boolean hasLongValue;
  private boolean isDecimalGiven;
  private long values;
  private int sampled;
  private int sampledTyped;
  private boolean nested;
  private boolean hasUnquoted;
  private boolean hasMarked;

  /// `declared` is the column's type if the table exists. `csv` is null for JSON.
  ColumnProfile(
      String name,
      @Nullable SqlType declared,
      TableLoad.Settings settings,
      @Nullable CsvDialect csv,
      Consumer<String> notes) {
    this.name = name;
    this.declared = declared;
    this.csv = csv;
    this.notes = notes;
    Set<Notation> allowed = settings.notations();
    structure = declared == null ? new Structure(settings.vectors()) : null;
    isDecimalGiven = allowed.stream().filter(Notation::isNumber).count() == 1;
    allowed.stream()
        .filter(n ->
            declared == null
                || (declared.isNumeric() && n.isNumber())
                || (declared.isDateTime() && n.isDate()))
        .map(Reading::new)
        .forEach(readings::add);
  }

  void observe(String text, Kind kind, long line) {
    nested |= kind == Kind.NESTED || kind == Kind.GEOMETRY;
    if (csv != null && text.isBlank()) {
      return;
    }
    if (structure != null) {
      // A JSON string stays a string, whatever it spells.
      structure.observe(csv == null && kind == Kind.TEXT ? "" : text, kind);
    }
    if (readings.isEmpty()) {
      sample(text, kind);
      return;
    }
    if (isMissingNumber(text)) {
      missing = missing != null ? missing : Values.describe(text) + " in line " + line;
      return;
    }
    if (notFinite(text) != null) {
      notFinite = notFinite != null ? notFinite : Values.describe(text) + " in line " + line;
      return;
    }
    hasLongValue |= text.length() > FLOAT_CHARS;
    values++;
    hasUnquoted |= kind != Kind.QUOTED;
    hasMarked = hasMarked || (kind == Kind.QUOTED && CsvDialect.isMarked(text));
    Object first = null;
    for (Reading reading : readings) {
      Object value = parse(reading.notation, text, kind);
      if (value != null) {
        reading.add(kind == Kind.NUMBER ? null : text.strip(), value);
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
    if (declared == null && readings.removeIf(r -> r.matches < values) && readings.isEmpty()) {
      outlier =
          "column " + name + " stays text because of " + Values.describe(text) + " in line " + line;
    }
  }

  /// JSON has a null of its own.
  private boolean isMissingNumber(String text) {
    return csv != null
        && !text.isEmpty()
        && !Character.isDigit(text.charAt(0))
        && MISSING_NUMBERS.contains(text.strip());
  }

  private @Nullable Double notFinite(String text) {
    if (csv == null || text.isEmpty() || Character.isDigit(text.charAt(text.length() - 1))) {
      return null;
    }
    Matcher word = NOT_FINITE.matcher(text);
    return !word.matches()
        ? null
        : Double.valueOf(
            word.group(2).equalsIgnoreCase("nan") ? "NaN" : word.group(1) + "Infinity");
  }

  /// Checks whether a first value that is text is typical of its column.
  private void sample(String text, Kind kind) {
    if (values == 1 && sampled < SAMPLE_SIZE) {
      sampled++;
      if (Stream.of(Notation.values()).anyMatch(n -> parse(n, text, kind) != null)) {
        sampledTyped++;
      }
    }
  }

  /// JSON has its own numbers and booleans, so its strings never become one.
  private @Nullable Object parse(Notation notation, String text, Kind kind) {
    if (kind == Kind.NUMBER) {
      return notation.isNumber()
          ? Notation.POINT.parse(
              text.contains("e") || text.contains("E")
                  ? text.replaceFirst("[eE](?=\\d)", "e+")
                  : text)
          : null;
    }
    if ((csv == null && kind == Kind.TEXT && (notation.isNumber() || notation == Notation.BOOLEAN))
        || (kind == Kind.GUARDED && declared == null)) {
      return null;
    }
    Object value = notation.parse(text.strip());
    return value != null
            && declared == null
            && notation.isDate()
            && Reading.isUnlikelyDate(text.strip(), value)
        ? null
        : value;
  }

  /// Turns off inference for a column of a new table.
  void keepText() {
    if (declared == null) {
      readings.clear();
      outlier = null;
      nested = false;
      structure = null;
    }
  }

  /// Keeps the notations that read the most values, and returns whether that is the decimal comma.
  boolean finish() {
    structured = structure == null ? null : structure.type();
    long most = readings.stream().mapToLong(r -> r.matches).max().orElse(0);
    readings.removeIf(r -> r.matches < most || most == 0);
    if (declared == null && !readings.isEmpty()) {
      if ((missing != null || notFinite != null) && !readings.getFirst().notation.isNumber()) {
        stayText("of " + (missing != null ? missing : notFinite));
      } else if (csv != null && csv.marksText() && hasMarked && !hasUnquoted) {
        stayText("its values are in quotes");
      } else if (csv != null
          && (readings.getFirst().hasShortYear
              || (readings.getFirst().notation == Notation.POINT
                  && !readings.getFirst().type.isInteger()))
          && VERSION_NAME.matcher(name).matches()) {
        stayText("it seems to hold versions, in which 1.10 is not 1.1");
      } else if (readings.getFirst().mayBeDuration()) {
        stayText(
            "values such as 3:45 may be durations or scores; times need seconds, AM or PM, or"
                + " two-digit hours");
      }
    }
    return readings.size() == 1
        && readings.getFirst().notation == Notation.COMMA
        && (declared != null || !readings.getFirst().mayBeList(false));
  }

  /// Chooses the decimal point, unless the user has chosen.
  void assumePoint() {
    if (!isDecimalGiven) {
      isDecimalGiven = true;
      readings.removeIf(r -> r.notation == Notation.COMMA);
    }
  }

  /// Returns the order of day and month if only one fits the column's dates.
  @Nullable Notation dateOrder() {
    Notation only = readings.size() == 1 ? readings.getFirst().notation : null;
    return only == Notation.DMY || only == Notation.MDY ? only : null;
  }

  /// Settles ambiguous dates with the order that the file's other columns have.
  void adoptDateOrder(Notation order) {
    if (readings.size() > 1 && readings.stream().anyMatch(r -> r.notation == order)) {
      readings.removeIf(r -> r.notation != order);
      notes.accept(
          "column "
              + name
              + ": dates are read as "
              + order.option()
              + ", like the file's other dates");
    }
  }

  private void stayText(String reason) {
    readings.clear();
    notes.accept("column " + name + " stays text because " + reason);
  }

  /// Rejects an ambiguous column, and reports each decision that changes how values are written.
  void check(boolean fileHasCommas) {
    if (structure != null && structured != null && structure.rounded != null) {
      notes.accept(
          "warning: column %s becomes a vector of 32-bit floats, which rounds %s; --no-vectors keeps every digit"
              .formatted(name, structure.rounded));
    }
    if (outlier != null && !nested && (values > 1 || 2 * sampledTyped > sampled)) {
      notes.accept(outlier);
    }
    if (!readings.isEmpty()) {
      checkReadings(fileHasCommas);
    }
    if (missing != null && type().isNumeric()) {
      notes.accept("column " + name + ": read " + missing + " as NULL");
    }
  }

  private void checkReadings(boolean fileHasCommas) {
    Reading first = readings.getFirst();
    boolean comma = first.notation == Notation.COMMA;
    if (readings.size() > 1 && ambiguous != null && declared == null && first.hasShortYear) {
      stayText(
          "its dates are ambiguous; add --dates "
              + String.join(
                  " or --dates ", readings.stream().map(r -> r.notation.option()).toList()));
      return;
    } else if (readings.size() > 1 && ambiguous != null) {
      checkAmbiguous(fileHasCommas);
    } else if (declared == null && first.mayBeList(isDecimalGiven || (comma && fileHasCommas))) {
      stayText(
          Values.describe(first.grouped)
              + (first.looksLikeAddresses()
                  ? " looks like an IP address"
                  : " may be a list or an identifier; --decimal "
                      + (comma ? "comma" : "point")
                      + " reads it as a number"));
      return;
    }
    if (first.rewritten != null) {
      notes.accept("column " + name + ": read " + first.rewritten);
    }
    if (first.mixesOffsets()) {
      notes.accept("column " + name + ": times without an offset are read in the session's zone");
    }
  }

  /// `1.234` is a fraction unless the file also has decimal commas.
  private void checkAmbiguous(boolean fileHasCommas) {
    String text = declared == null ? ", or --text " + name : "";
    if (readings.getFirst().notation.isDate()) {
      throw new UsageException(
          ambiguous + "; add --dates dmy or --dates mdy" + text + ". Nothing was loaded");
    }
    if (fileHasCommas || !readings.getLast().type.isInteger()) {
      throw new UsageException(
          ambiguous + "; add --decimal point or --decimal comma" + text + ". Nothing was loaded");
    }
    if (csv != null && (!csv.isCommaSeparated() || type().isInteger())) {
      notes.accept("warning: " + ambiguous + "; it is read as a fraction without --decimal comma");
    }
  }

  /// Makes an inferred number type hold values larger than those that were observed.
  void widen() {
    for (Reading reading : readings) {
      reading.type = reading.type.isInteger() ? SqlType.BIGINT : reading.type.unconstrained();
    }
  }

  SqlType type() {
    if (declared != null || structured != null) {
      return declared != null ? declared : requireNonNull(structured);
    }
    SqlType type =
        nested ? SqlType.JSON : readings.isEmpty() ? SqlType.TEXT : readings.getFirst().type;
    return notFinite == null || !type.isNumeric() || type.isFloat()
        ? type
        : hasLongValue ? SqlType.DECIMAL : SqlType.DOUBLE;
  }

  /// Converts a value, and rejects one that an exact type would round or cut.
  @Nullable Object convert(String text, Kind kind, ExactValues values) {
    SqlType type = type();
    if (csv != null && (type.isString() ? text.isEmpty() && !csv.isString(kind) : text.isBlank())) {
      return null;
    }
    if (type.isNumeric() && isMissingNumber(text)) {
      return null;
    }
    if (csv == null && kind == Kind.TEXT && type.isJson()) {
      return Json.of(text);
    }
    Point point =
        kind == Kind.GEOMETRY && type.equals(SqlType.POINT) ? Structure.point(text) : null;
    if (point != null) {
      return point;
    }
    Object parsed = readings.isEmpty() ? null : parse(readings.getFirst().notation, text, kind);
    parsed = parsed == null && type.isNumeric() ? notFinite(text) : parsed;
    try {
      return values.convert(parsed != null ? parsed : text, SqlType.NULL, type);
    } catch (SqlException e) {
      throw new SqlException(e.state(), "column " + name + ": " + e.reason(), e);
    }
  }
}

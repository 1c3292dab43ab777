package dev.varve.cli.sql;

import static java.util.Objects.requireNonNull;

import dev.varve.cli.input.InputRecord.Kind;
import dev.varve.cli.sql.DecimalClues.Habits;
import dev.varve.kv.UsageException;
import dev.varve.sql.load.ExactValues;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the type and notation of one input column from all of its values.
final class ColumnProfile {
  private static final int SAMPLE_SIZE = 100;
  private static final Pattern VERSION_NAME =
      Pattern.compile("(.*_)?(ver|rev|revision|release|firmware)|.*(?<!con|in|di|re)version");

  private static final Pattern DATE_NAME =
      Pattern.compile("(?i).*(dat[eu]|day|time|fecha|born|birth|_at$|_on$).*");

  /// A number with a currency or a unit, or in a style that no notation has.
  private static final Pattern AMOUNT =
      Pattern.compile(
          "[-(]?(\\p{Sc} ?-?\\d[\\d.,' ]*|\\d[\\d.,' ]*[ \\u00a0]?([%\\p{Sc}]|"
              + " [\\p{L}°/]{1,4})|\\d[\\d.,]*-+)\\)?");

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

  private final DecimalClues clues = new DecimalClues();
  private final @Nullable Integer firstYear;

  /// The notations that the options and the declared type allow.
  private final List<Notation> allowed;

  /// Whether some values need one notation, and some another.
  private boolean isInconsistent;

  /// Whether the observed values, or the rest of the file, leave only one notation.
  private boolean isDecided;

  /// Whether the first of the ambiguous dates is written with hyphens, as part numbers are.
  private boolean hasHyphens;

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
    firstYear = settings.firstYear();
    structure = declared == null ? new Structure(settings.vectors()) : null;
    isDecimalGiven = settings.notations().stream().filter(Notation::isNumber).count() == 1;
    allowed =
        settings.notations().stream()
            .filter(n ->
                declared == null
                    || (declared.isNumeric() && n.isNumber())
                    || (declared.isDateTime() && n.isDate()))
            .toList();
    allowed.forEach(notation -> readings.add(new Reading(notation)));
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
    int readers = read(text.strip(), text, kind, line);
    if (declared == null
        && readers < readings.size()
        && readings.removeIf(r -> r.matches < values)
        && readings.isEmpty()) {
      outlier =
          "column " + name + " stays text because of " + Values.describe(text) + " in line " + line;
    }
  }

  /// Gives a value to each notation that can read it, and records where they disagree. Returns
  /// their number.
  private int read(String stripped, String text, Kind kind, long line) {
    Object first = null;
    Reading reader = null;
    int readers = 0;
    boolean differ = false;
    for (Reading reading : readings) {
      // Both notations for numbers read an integer of digits alike.
      Object value =
          first instanceof Long
                  && reading.notation.isNumber()
                  && (kind == Kind.NUMBER || Notation.digitsAt(text, 0) == text.length())
              ? first
              : parse(reading.notation, text, kind);
      if (value != null) {
        reading.add(kind == Kind.NUMBER ? null : stripped, value, line);
        differ |= first != null && !first.equals(value);
        if (differ && ambiguous == null) {
          ambiguous = ambiguity(line, text, requireNonNull(first), value);
          hasHyphens = text.contains("-");
        }
        first = value;
        reader = reading;
        readers++;
      }
    }
    if (reader != null && readers == 1) {
      reader.isNeeded = true;
    } else if (reader != null && differ && reader.notation.isNumber()) {
      clues.addAmbiguous(stripped);
    } else if (first instanceof Long integer) {
      clues.addPlain(integer);
    }
    return readers;
  }

  private String ambiguity(long line, String text, Object one, Object other) {
    return "line %d: %s in column %s is ambiguous: it can mean %s or %s"
        .formatted(line, Values.describe(text), name, Values.toText(one), Values.toText(other));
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
      if (Stream.of(Notation.values()).anyMatch(n -> parse(n, text, kind) != null)
          || (csv != null && text.length() < 2 * FLOAT_CHARS && AMOUNT.matcher(text).matches())) {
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
                  : text,
              TwoDigitYears.USUAL_FIRST)
          : null;
    }
    if ((csv == null && kind == Kind.TEXT && (notation.isNumber() || notation == Notation.BOOLEAN))
        || (kind == Kind.GUARDED && declared == null)) {
      return null;
    }
    String stripped = text.strip();
    Object value =
        notation.parse(stripped, firstYear == null ? TwoDigitYears.USUAL_FIRST : firstYear);
    return value != null
            && declared == null
            && notation.isDate()
            && Reading.isUnlikelyDate(stripped, value)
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

  /// Keeps the notations that read the most values.
  void finish() {
    structured = structure == null ? null : structure.type();
    long most = readings.stream().mapToLong(r -> r.matches).max().orElse(0);
    isInconsistent =
        ambiguous != null
            && readings.stream().filter(r -> r.isNeeded && r.notation != Notation.YMD).count() > 1;
    if (!isInconsistent) {
      readings.removeIf(r -> r.matches < most || (most == 0 && declared == null));
    }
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
  }

  /// Returns whether the values fit only this one of the notations for numbers.
  boolean shows(Notation number) {
    return readings.size() == 1
        && readings.getFirst().notation == number
        && readings.getFirst().matches > 0
        && (declared != null || !readings.getFirst().mayBeList(false));
  }

  boolean hasDottedDates() {
    return readings.stream().anyMatch(reading -> reading.isDotted);
  }

  /// Returns the order of day and month if only one fits the column's dates.
  @Nullable Notation dateOrder() {
    Notation only = readings.size() == 1 ? readings.getFirst().notation : null;
    return only == Notation.DMY || only == Notation.MDY ? only : null;
  }

  /// Settles ambiguous dates with the order that the file's other columns have.
  void adoptDateOrder(Notation order) {
    if (readings.size() > 1
        && !isInconsistent
        && values > 0
        && readings.stream().anyMatch(r -> r.notation == order && r.matches > 0)) {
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
  void check(Habits habits) {
    if (structure != null && structured != null && structure.rounded != null) {
      notes.accept(
          "warning: column %s becomes a vector of 32-bit floats, which rounds %s; --no-vectors keeps every digit"
              .formatted(name, structure.rounded));
    }
    if (outlier != null && !nested && (values > 1 || 2 * sampledTyped > sampled)) {
      notes.accept(outlier);
    }
    if (!readings.isEmpty()) {
      checkReadings(habits);
    }
    if (missing != null && type().isNumeric()) {
      notes.accept("column " + name + ": read " + missing + " as NULL");
    }
  }

  private void checkReadings(Habits habits) {
    boolean isAmbiguous = readings.size() > 1 && ambiguous != null;
    if (isAmbiguous
        && declared == null
        && readings.getFirst().hasShortYear
        && hasHyphens
        && !DATE_NAME.matcher(name).matches()) {
      stayText("it may hold codes; for dates add " + options());
      return;
    }
    if (isAmbiguous) {
      Notation chosen =
          csv != null && !isInconsistent && readings.getFirst().notation.isNumber()
              ? clues.decide(csv, habits, declared)
              : null;
      if (chosen == null) {
        throw new UsageException(
            ambiguous + "; add " + options() + (declared == null ? ", or --text " + name : ""));
      }
      readings.removeIf(r -> r.notation != chosen);
    }
    isDecided = readings.size() == 1;
    Reading first = readings.getFirst();
    boolean comma = first.notation == Notation.COMMA;
    if (firstYear == null) {
      first.years.requireCertain(name);
    }
    if (declared == null
        && !isAmbiguous
        && first.mayBeList(isDecimalGiven || (comma && habits.commas()))) {
      stayText(
          Values.describe(first.grouped)
              + (first.looksLikeAddresses()
                  ? " looks like an IP address"
                  : " may be a list or an identifier; --decimal "
                      + (comma ? "comma" : "point")
                      + " reads it as a number"));
      return;
    }
    if (declared == null && !isDecimalGiven && first.mayBeCode()) {
      stayText(
          Values.describe(first.spaced)
              + " may be an identifier; --decimal point or --decimal comma reads it as a number");
      return;
    }
    if (first.rewritten != null) {
      notes.accept("column " + name + ": read " + first.rewritten);
    }
    if (first.mixesOffsets()) {
      notes.accept("column " + name + ": times without an offset are read in the session's zone");
    }
  }

  /// Returns the options that choose among the remaining notations.
  private String options() {
    return readings.stream()
        .map(r -> r.notation)
        .filter(n -> n != Notation.YMD)
        .map(n -> (n.isDate() ? "--dates " : "--decimal ") + n.option())
        .collect(Collectors.joining(" or "));
  }

  /// Throws if a value that inference has not seen needs a choice that it has not made.
  ///
  /// @param isForeign whether the value is from a file with another delimiter than the first
  void requireOneMeaning(String text, Kind kind, long line, boolean isForeign) {
    if (readings.isEmpty()) {
      return;
    }
    Reading first = readings.getFirst();
    if (firstYear == null && first.notation.isDate() && first.notation.lacksCentury(text.strip())) {
      Object date = parse(first.notation, text, kind);
      if (date != null) {
        first.years.requireCertain(name, text, TwoDigitYears.yearOf(date), line);
      }
    }
    if ((isDecided && !isForeign)
        || (first.notation.isNumber() && text.indexOf('.') < 0 && text.indexOf(',') < 0)) {
      return;
    }
    List<Object> meanings =
        allowed.stream()
            .map(n -> parse(n, text, kind))
            .filter(Objects::nonNull)
            .distinct()
            .toList();
    boolean isFraction =
        !isForeign
            && csv != null
            && csv.isCommaSeparated()
            && text.contains(".")
            && type().isNumeric()
            && !type().isInteger();
    if (meanings.size() > 1 && !isFraction) {
      throw new UsageException(
          ambiguity(line, text, meanings.get(0), meanings.get(1))
              + (first.notation.isNumber()
                  ? "; add --decimal point or --decimal comma"
                  : "; add --dates dmy or --dates mdy"));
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

package dev.varve.sql.query;

import dev.varve.testing.Samples;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The values of a type at which representations, conversions and roundings change.
enum EdgeValues {
  SMALLINT(Family.NUMBER, "smallint", "-32768|-7|-1|0|1|2|32767"),
  INTEGER(Family.NUMBER, "integer", "-2147483648|-32769|-1|0|2|7|32768|16777217|2147483647"),
  BIGINT(
      Family.NUMBER,
      "bigint",
      "-9223372036854775808|-2147483649|-1|0|2|2147483648|3037000500"
          + "|9007199254740992|9007199254740993|9223372036854775807"),
  CENTS(
      Family.NUMBER,
      "numeric(18, 2)",
      "-9999999999999999.99|-2.5|-0.01|0|0.1|2|32767.5"
          + "|900719925474099.24|900719925474099.25|9999999999999999.99|NaN"),
  FRACTION(
      Family.NUMBER,
      "numeric(18, 17)",
      "-2.5|0|0.00000000000000001|0.1|0.10000000000000001" + "|2|9.99999999999999999"),
  NUMERIC(
      Family.NUMBER,
      "numeric",
      "-Infinity|-2.500|-0.005|0.0|0.1|2|999.95|999999999999999999"
          + "|9223372036854775807|9223372036854775808|1e30|NaN"),
  REAL(Family.NUMBER, "real", "-Infinity|-2.5|0|1e-45|0.1|2|16777216|3.4e38|NaN"),
  DOUBLE(
      Family.NUMBER,
      "float8",
      "-1.7e308|-2.5|-0|5e-324|0.1|2|32767.5|2147483648"
          + "|900719925474099.25|9007199254740992|9223372036854775808|Infinity|NaN"),
  DATE(
      Family.TIME,
      "date",
      "-infinity|0001-12-31 BC|1969-12-31|1970-01-01|2021-01-03|2024-02-29"
          + "|2024-03-31|2254-09-30|290000-01-01|infinity"),
  TIMESTAMP(
      Family.TIME,
      "timestamp",
      "-infinity|0001-01-01|1969-12-31 23:59:59.999999|1970-01-01"
          + "|2024-03-31|2024-03-31 02:30|2024-03-31 03:10|2024-10-27 02:30|290000-01-01|infinity"),
  TIMESTAMPTZ(
      Family.TIME,
      "timestamptz",
      "-infinity|1850-01-01 00:00Z|1969-12-31 23:00Z"
          + "|2024-03-30 23:00Z|2024-03-31 01:30Z|2024-10-27 00:30Z|2024-10-27 01:30Z|infinity"),
  TEXT(Family.TEXT, "text", "| |A|a|a |a%|a/bc//Z@[|ab|abcdefgh|abcdefghi|ßÉ/€|Ａ|😀a"),
  VARCHAR(Family.TEXT, "varchar(3)", "| a|a|a |a_|abc|é😀b"),
  CHAR(Family.TEXT, "char(3)", "| a|a|ab|abc|é");

  /// Types that can be compared with each other.
  enum Family {
    NUMBER,
    TIME,
    TEXT
  }

  record Pair(EdgeValues left, EdgeValues right) {}

  final Family family;
  final String type;
  private final String texts;

  EdgeValues(Family family, String type, String texts) {
    this.family = family;
    this.type = type;
    this.texts = texts;
  }

  /// Returns typed literals in ascending order, and then a null.
  List<String> literals() {
    return Stream.concat(
            Stream.of(texts.split("\\|", -1)).map(text -> "'" + text + "'"), Stream.of("NULL"))
        .map(literal -> literal + "::" + type)
        .toList();
  }

  /// Returns a relation whose only column has the literals.
  String relation(String column) {
    return literals().stream()
        .collect(Collectors.joining("), (", "(VALUES (", ")) of_" + column + " (" + column + ")"));
  }

  /// Returns the pairs of comparable types.
  static List<Pair> pairs() {
    return Stream.of(values())
        .flatMap(left -> Stream.of(values()).map(right -> new Pair(left, right)))
        .filter(pair -> pair.left.family == pair.right.family)
        .toList();
  }

  /// Returns all cases with `-Psoak`, and otherwise a choice that depends on the seed.
  static <T> List<T> sample(List<T> cases, int count, Object salt) {
    List<T> shuffled = new ArrayList<>(cases);
    Collections.shuffle(shuffled, new Random(Samples.seed() + salt.toString().hashCode()));
    return shuffled.subList(0, Samples.size(Math.min(count, cases.size()), cases.size()));
  }
}

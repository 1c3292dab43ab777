package dev.varve.cli.transfer;

import dev.varve.cli.sql.Notation;
import dev.varve.cli.sql.TableLoad;
import dev.varve.cli.sql.TwoDigitYears;
import dev.varve.kv.UsageException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/// The options of `load --table`.
final class TableChoice {
  @Option(
      names = "--table",
      paramLabel = "NAME",
      description =
          "Load into a SQL table. A missing table is created with inferred types, and with --key as"
              + " its primary key.")
  private @Nullable String table;

  @Option(
      names = "--dates",
      paramLabel = "ORDER",
      description = "With --table: dmy, mdy or ymd, for dates such as 01/02/2026 or 26-02-01.")
  private @Nullable String dates;

  @Option(
      names = "--first-year",
      paramLabel = "YEAR",
      description =
          "With --table: two-digit years mean the 100 years from this one on. Default: 1969, but"
              + " stop if that puts a date far ahead.")
  private @Nullable Integer firstYear;

  @Option(
      names = "--skip-unsupported",
      description =
          "For a SQLite database: load it without the rules, views and triggers that cannot be"
              + " kept.")
  private boolean skipsUnsupported;

  @Option(
      names = "--decimal",
      paramLabel = "MARK",
      description = "With --table: point or comma, for numbers such as 1,234.")
  private @Nullable String decimal;

  @Option(
      names = "--text",
      paramLabel = "COLUMN",
      split = ",",
      description = "With --table: columns of a new table that stay text.")
  private List<String> text = new ArrayList<>();

  @Option(
      names = "--vectors",
      negatable = true,
      description =
          "With --table: make arrays of floats of one length a vector column. Default: yes.")
  private @Nullable Boolean vectors;

  @Option(
      names = "--empty-rows",
      negatable = true,
      description =
          "With --table: load rows whose fields are all empty as NULLs. Default: if the file has"
              + " one column or marks its empty strings.")
  private @Nullable Boolean emptyRows;

  @Option(
      names = "--resume",
      negatable = true,
      description =
          "With --table: skip the rows that a failed load of this input added. Default: yes, but"
              + " stop if the table has changed since.")
  private @Nullable Boolean resume;

  boolean isGiven() {
    return table != null;
  }

  /// Checks the options of a load without `--table`.
  static void checkForKeyspace(ParseResult given) {
    if (!given.hasMatchedOption("--keyspace")) {
      throw new UsageException("missing option: give --keyspace KEYSPACE (-k) or --table NAME");
    }
    reject(
        given,
        " needs --table",
        "--dates",
        "--decimal",
        "--first-year",
        "--skip-unsupported",
        "--text",
        "--vectors",
        "--empty-rows",
        "--resume");
  }

  private static void reject(ParseResult given, String reason, String... options) {
    for (String option : options) {
      if (given.hasMatchedOption(option)) {
        throw new UsageException(option + reason);
      }
    }
  }

  /// Checks the options of a load into tables, each of which gets up to `limit` rows.
  TableLoad.Settings settings(ParseResult given, long limit) {
    reject(
        given,
        " cannot be combined with --table",
        "--keyspace",
        "--batch",
        "--preset",
        "--durability");
    Set<Notation> notations = EnumSet.allOf(Notation.class);
    choose(
        notations,
        "--dates must be dmy or mdy, or ymd for two-digit years",
        dates,
        Notation.DMY,
        Notation.MDY,
        Notation.SHORT_YMD);
    choose(notations, "--decimal must be point or comma", decimal, Notation.POINT, Notation.COMMA);
    return new TableLoad.Settings(
        table,
        given.matchedOptionValue("--key", null),
        given.matchedOptionValue("--engine", null),
        notations,
        TwoDigitYears.check(firstYear),
        text,
        emptyRows,
        given.matchedOptionValue("--strict", false),
        resume,
        !Boolean.FALSE.equals(vectors),
        given.matchedOptionValue("--round", false),
        skipsUnsupported,
        limit);
  }

  /// Keeps only the chosen one of the rival notations.
  private static void choose(
      Set<Notation> notations, String rule, @Nullable String choice, Notation... rivals) {
    if (choice == null) {
      return;
    }
    List<Notation> others =
        Stream.of(rivals).filter(each -> !each.option().equalsIgnoreCase(choice)).toList();
    if (others.size() == rivals.length) {
      throw new UsageException(rule + ", not '" + choice + "'");
    }
    others.forEach(notations::remove);
  }
}

package dev.varve.cli;

import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.sql.Notation;
import dev.varve.cli.sql.TableLoad;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.UsageException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/// The options and the report of `load --table`.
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
      description = "With --table: dmy or mdy, for dates such as 01/02/2026.")
  private @Nullable String dates;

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

  /// Checks the combination of options. Returns null if the target is a keyspace.
  TableLoad.@Nullable Settings settings(ParseResult given) {
    if (table == null && !given.hasMatchedOption("--keyspace")) {
      throw new UsageException("missing option: give --keyspace KEYSPACE (-k) or --table NAME");
    }
    for (String option :
        table == null
            ? List.of("--dates", "--decimal", "--text", "--empty-rows", "--resume")
            : List.of("--keyspace", "--batch", "--preset", "--durability")) {
      if (given.hasMatchedOption(option)) {
        throw new UsageException(
            option + (table == null ? " needs --table" : " cannot be combined with --table"));
      }
    }
    if (table == null) {
      return null;
    }
    Set<Notation> notations = EnumSet.allOf(Notation.class);
    choose(notations, "--dates must be dmy or mdy", dates, Notation.DMY, Notation.MDY);
    choose(notations, "--decimal must be point or comma", decimal, Notation.POINT, Notation.COMMA);
    return new TableLoad.Settings(
        table,
        given.matchedOptionValue("--key", null),
        given.matchedOptionValue("--engine", null),
        notations,
        text,
        emptyRows,
        given.matchedOptionValue("--strict", false),
        resume);
  }

  private static void choose(
      Set<Notation> notations, String rule, @Nullable String choice, Notation one, Notation other) {
    if (choice == null) {
      return;
    }
    if (!one.name().equalsIgnoreCase(choice) && !other.name().equalsIgnoreCase(choice)) {
      throw new UsageException(rule + ", not '" + choice + "'");
    }
    notations.remove(one.name().equalsIgnoreCase(choice) ? other : one);
  }

  static int show(Console console, TableLoad.Report report, long nanos) {
    if (console.isJson()) {
      console.json(
          new JsonLine()
              .put("table", report.table())
              .put("loaded", report.loaded())
              .put("rejected", report.rejected())
              .put("complete", report.complete())
              .put("nanos", nanos));
    } else {
      console.line(
          "loaded "
              + Amounts.count(report.loaded(), "row")
              + " into table "
              + report.table()
              + ", rejected "
              + Amounts.count(report.rejected())
              + ", in "
              + Amounts.nanos(nanos)
              + (report.complete() ? "" : "; stopped at a rejected row"));
    }
    // Closing the store takes time, and a user who kills it then must know that the load is done.
    console.flush();
    return report.rejected() == 0 ? ExitCode.DONE : ExitCode.DIFFERS;
  }
}

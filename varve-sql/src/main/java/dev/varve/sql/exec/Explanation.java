package dev.varve.sql.exec;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.operator.ExpectedThreads;
import dev.varve.sql.exec.operator.Measurement;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.PlanText;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// One run of `EXPLAIN`.
final class Explanation {
  private final Statement.Explain options;
  private final Command command;
  private final IdentityHashMap<Rel, Double> estimates;
  private final IdentityHashMap<Rel, Measurement> measured = new IdentityHashMap<>();
  private final IdentityHashMap<Rel, Integer> threads = new IdentityHashMap<>();

  private record Totals(long rows, double millis, long peakBytes, long spilledBytes) {}

  Explanation(Statement.Explain options, Command command, IdentityHashMap<Rel, Double> estimates) {
    this.options = options;
    this.command = command;
    this.estimates = estimates;
  }

  static List<ResultColumn> columns(Statement.Explain options) {
    return List.of(
        new ResultColumn("plan", options.json() ? SqlType.JSON : SqlType.TEXT, "", false));
  }

  Result run(StatementContext context, @Nullable Object[] parameters) {
    Totals totals = options.analyze() ? measure(context, parameters) : null;
    Totals shown = options.summary() ? totals : null;
    List<PlanText.Line> lines = PlanText.lines(command);
    if (options.costs() && !options.analyze()) {
      predictThreads(context, lines);
    }
    Batch out = new Batch(List.of(columns(options).getFirst().type()));
    for (Object value : options.json() ? List.of(json(lines, shown)) : text(lines, shown)) {
      out.appendValues(new Object[] {value});
    }
    return new StreamResult(out.read(), -1, _ -> {});
  }

  private void predictThreads(StatementContext context, List<PlanText.Line> lines) {
    List<Rel> above = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      Rel operator = lines.get(i).operator();
      if (operator instanceof Rel.Scan || operator instanceof Rel.FileScan) {
        above.clear();
        for (int j = i - 1, depth = lines.get(i).depth(); j >= 0; j--) {
          if (lines.get(j).depth() < depth) {
            Rel consumer = lines.get(j).operator();
            if (consumer == null) {
              break;
            }
            above.add(consumer);
            depth = lines.get(j).depth();
          }
        }
        threads.put(operator, ExpectedThreads.of(context, operator, estimate(operator), above));
      }
    }
  }

  private Totals measure(StatementContext context, @Nullable Object[] parameters) {
    Execution execution =
        new Execution(command, context.schema().catalog(), context.tuning(), measured, () -> {});
    long start = System.nanoTime();
    try (Result result = execution.run(context, parameters)) {
      long rows = 0;
      while (result.next() != null) {
        rows++;
      }
      Workspace used = execution.environment.workspace;
      return new Totals(
          Math.max(rows, result.updateCount()),
          (System.nanoTime() - start) / 1e6,
          used.peakBytes(),
          used.spilledBytes());
    }
  }

  private long estimate(Rel operator) {
    return Math.round(estimates.getOrDefault(operator, 1.0));
  }

  private List<String> text(List<PlanText.Line> lines, @Nullable Totals totals) {
    List<String> text = new ArrayList<>();
    for (PlanText.Line line : lines) {
      StringJoiner notes = new StringJoiner(", ", "  (", ")").setEmptyValue("");
      if (line.operator() != null && options.costs()) {
        notes.add("rows=" + estimate(line.operator()));
      }
      if (threads.getOrDefault(line.operator(), 1) > 1) {
        notes.add("up to " + threads.get(line.operator()) + " threads");
      }
      Measurement actual = measured.get(line.operator());
      if (actual != null) {
        notes.add(actual.describe(options.timing()));
      }
      text.add("  ".repeat(line.depth()) + line.title() + notes);
    }
    if (totals != null) {
      text.add(
          String.format(
              Locale.ROOT,
              "Total: rows=%d time=%.2f ms memory=%d KiB spilled=%d KiB",
              totals.rows,
              totals.millis,
              totals.peakBytes >> 10,
              totals.spilledBytes >> 10));
    }
    return text;
  }

  /// Uses PostgreSQL's keys, from which programs read estimates and times.
  private Json json(List<PlanText.Line> lines, @Nullable Totals totals) {
    StringBuilder out = new StringBuilder("[{\"Plan\": ");
    for (int i = 0; i < lines.size(); i++) {
      PlanText.Line line = lines.get(i);
      Json.appendQuoted(out.append("{\"Node Type\": "), line.title());
      if (line.operator() != null && options.costs()) {
        out.append(", \"Plan Rows\": ").append(estimate(line.operator()));
      }
      Measurement actual = measured.get(line.operator());
      int helpers =
          (actual != null ? actual.threads() : threads.getOrDefault(line.operator(), 1)) - 1;
      if (helpers > 0) {
        out.append(", \"Workers Planned\": ").append(helpers);
      }
      if (actual != null) {
        double loops = (double) Math.max(1, actual.loops());
        out.append(
            String.format(
                Locale.ROOT,
                ", \"Actual Rows\": %.2f, \"Actual Loops\": %d",
                actual.rows() / loops,
                actual.loops()));
        out.append(options.timing() ? millis("Actual Total Time", actual.millis() / loops) : "");
      }
      boolean last = i + 1 == lines.size();
      int levelsClosed = line.depth() - (last ? 0 : lines.get(i + 1).depth());
      out.append(
          levelsClosed < 0
              ? ", \"Plans\": ["
              : "}" + "]}".repeat(levelsClosed) + (last ? "" : ", "));
    }
    return Json.verbatim(
        out + (totals == null ? "" : millis("Execution Time", totals.millis)) + "}]");
  }

  private static String millis(String key, double value) {
    return String.format(Locale.ROOT, ", \"%s\": %.3f", key, value);
  }
}

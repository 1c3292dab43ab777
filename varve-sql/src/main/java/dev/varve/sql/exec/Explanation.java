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
import dev.varve.sql.type.XmlType;
import java.math.BigDecimal;
import java.math.RoundingMode;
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
        new ResultColumn(
            "plan",
            switch (options.format()) {
              case JSON -> SqlType.JSON;
              case XML -> XmlType.XML;
              case TEXT, YAML -> SqlType.TEXT;
            },
            "",
            false));
  }

  Result run(StatementContext context, @Nullable Object[] parameters) {
    Totals totals = options.analyze() ? measure(context, parameters) : null;
    Totals shown = options.summary() ? totals : null;
    List<PlanText.Line> lines = PlanText.lines(command);
    if (options.costs() && !options.analyze()) {
      predictThreads(context, lines);
    }
    Batch out = new Batch(List.of(columns(options).getFirst().type()));
    List<?> values =
        switch (options.format()) {
          case TEXT -> text(lines, shown);
          case JSON -> List.of(Json.verbatim(tree(lines, shown).json()));
          case XML -> List.of(new XmlType.Xml(tree(lines, shown).xml()));
          case YAML -> List.of(tree(lines, shown).yaml());
        };
    for (Object value : values) {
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
    Frame frame =
        new Frame(command, context.schema().catalog(), context.tuning(), measured, () -> {});
    long start = System.nanoTime();
    try (Result result = frame.run(context, parameters)) {
      long rows = 0;
      while (result.next() != null) {
        rows++;
      }
      Workspace used = frame.environment.workspace;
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
  private PlanDocument tree(List<PlanText.Line> lines, @Nullable Totals totals) {
    PlanDocument query = new PlanDocument();
    List<PlanDocument> open = new ArrayList<>();
    for (PlanText.Line line : lines) {
      open.subList(line.depth(), open.size()).clear();
      PlanDocument node = node(line);
      if (open.isEmpty()) {
        query.fields.put("Plan", node);
      } else {
        open.getLast().add(node);
      }
      open.add(node);
    }
    if (totals != null) {
      query.fields.put("Execution Time", rounded(totals.millis, 3));
    }
    return query;
  }

  private PlanDocument node(PlanText.Line line) {
    PlanDocument node = new PlanDocument();
    node.fields.put("Node Type", line.title());
    // In PostgreSQL's plans, a scan includes its filter.
    Rel source = line.operator() instanceof Rel.Filter filter ? filter.input() : line.operator();
    if (source instanceof Rel.Scan scan) {
      node.fields.put("Relation Name", scan.table().name().replaceFirst("^pg_catalog\\.", ""));
    } else if (line.operator() == null && line.title().matches("(Insert|Update|Delete|Merge) .*")) {
      node.fields.put("Operation", line.title().substring(0, line.title().indexOf(' ')));
    }
    if (line.operator() != null && options.costs()) {
      node.fields.put("Plan Rows", estimate(line.operator()));
    }
    Measurement actual = measured.get(line.operator());
    int helpers =
        (actual != null ? actual.threads() : threads.getOrDefault(line.operator(), 1)) - 1;
    if (helpers > 0) {
      node.fields.put("Workers Planned", helpers);
    }
    if (actual != null) {
      double loops = (double) Math.max(1, actual.loops());
      node.fields.put("Actual Rows", rounded(actual.rows() / loops, 2));
      node.fields.put("Actual Loops", actual.loops());
      if (options.timing()) {
        node.fields.put("Actual Total Time", rounded(actual.millis() / loops, 3));
      }
    }
    return node;
  }

  private static BigDecimal rounded(double value, int digits) {
    return BigDecimal.valueOf(value).setScale(digits, RoundingMode.HALF_UP);
  }
}

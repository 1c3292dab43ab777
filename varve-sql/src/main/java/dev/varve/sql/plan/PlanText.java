package dev.varve.sql.plan;

import dev.varve.sql.table.InvertedSearch;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Renders plans and expressions for `EXPLAIN`.
public final class PlanText {
  private static final int MAX_LISTED = 12;

  private final List<Line> lines = new ArrayList<>();
  private final Set<Subquery> shown = new HashSet<>();

  /// An operator or a heading. It belongs to the nearest earlier line with a smaller depth.
  public record Line(int depth, String title, @Nullable Rel operator) {}

  private PlanText() {}

  /// Returns one line for each operator of an optimized command.
  public static List<Line> lines(Command command) {
    PlanText text = new PlanText();
    text.add(command, 0);
    return text.lines;
  }

  private void add(Command command, int depth) {
    String heading =
        switch (command.change()) {
          case null -> null;
          case Command.Insert c -> "Insert into " + c.target().table().name();
          case Command.Update c -> "Update " + c.target().table().name();
          case Command.Instead c -> "Triggers instead of " + c.event() + " on " + c.view().name();
          case Command.Delete c -> "Delete from " + c.target().table().name();
          case Command.Merge c -> "Merge into " + c.target().table().name();
          case Command.Lock _ -> null;
        };
    if (heading != null) {
      lines.add(new Line(depth, heading, null));
    }
    add(command.source(), heading == null ? depth : depth + 1, false);
    addSubqueries(command.expressions(), depth + 1);
    for (Command.Nested nested : command.nested()) {
      lines.add(new Line(depth + 1, "CTE " + nested.rows(), null));
      add(nested.command(), depth + 2);
    }
  }

  private void add(Rel rel, int depth, boolean limited) {
    lines.add(
        new Line(depth, (limited && rel instanceof Rel.Sort ? "Top-K " : "") + title(rel), rel));
    if (rel instanceof Rel.Gather gather) {
      addFragment(gather.fragment(), depth + 1, false);
    }
    for (Rel input : Rels.inputs(rel)) {
      add(input, depth + 1, rel instanceof Rel.Limit);
    }
    addSubqueries(Rels.expressions(rel), depth + 1);
  }

  /// Each shard chooses its own indexes and joins, so a fragment is shown as it was bound.
  private void addFragment(Rel rel, int depth, boolean limited) {
    String title =
        rel instanceof Rel.Scan scan ? "Shard Scan on " + scan.table().name() : title(rel);
    lines.add(new Line(depth, (limited && rel instanceof Rel.Sort ? "Top-K " : "") + title, null));
    Rels.inputs(rel).forEach(input -> addFragment(input, depth + 1, rel instanceof Rel.Limit));
  }

  private void addSubqueries(List<Scalar> expressions, int depth) {
    for (Subquery subquery : Scalars.subqueries(expressions)) {
      if (shown.add(subquery)) {
        lines.add(
            new Line(
                depth,
                subquery.correlation().isEmpty()
                    ? "Subquery, run once"
                    : "Subquery for each " + list(subquery.correlation(), ", "),
                null));
        add(subquery.plan(), depth + 1, false);
      }
    }
  }

  private static String title(Rel rel) {
    return switch (rel) {
      case Rel.Scan r -> scan(r);
      case Rel.Rows _ -> "Values";
      case Rel.Gather r ->
          (r.change() == null ? "Gather from " : "Run on ")
              + (r.route().isPinned()
                  ? "the shard of " + of(r.route().pins().getFirst())
                  : r.route().bounds().isEmpty() ? "all shards" : "some shards");
      case Rel.CopyScan _ -> "Copy Scan";
      case Rel.FileScan r -> "File Scan on " + r.title();
      case Rel.Functions r -> "Function Scan on " + list(Rels.expressions(r), ", ");
      case Rel.CommonScan r -> "CTE Scan on " + r.table().name();
      case Rel.Returned r -> "CTE Scan on " + r.rows();
      case Rel.WorkScan r -> "Work Table Scan on " + r.iteration();
      case Rel.Filter r -> "Filter " + list(r.conditions(), " AND ");
      case Rel.Lock _ -> "Lock rows";
      case Rel.FirstOfGroups r -> "Earliest of each " + list(r.keys(), ", ");
      case Rel.BestOfGroups r -> "First of each " + list(r.keys(), ", ");
      case Rel.TopOfGroups r ->
          "Top " + of(r.count()) + (r.keys().isEmpty() ? "" : " of each " + list(r.keys(), ", "));
      case Rel.Barrier r -> "Security Barrier on " + r.view();
      case Rel.Compute r -> "Compute " + list(r.values(), ", ");
      case Rel.Aggregate r ->
          (r.calls().isEmpty() ? "Distinct" : "Aggregate " + list(Rels.results(r.calls()), ", "))
              + (r.keys().isEmpty() ? "" : " by " + list(r.keys(), ", "))
              + presorted(r.presorted());
      case Rel.Window r ->
          "Window "
              + list(Rels.results(r.calls()), ", ")
              + (r.cutoff() == null ? "" : " up to " + of(r.cutoff().last()));
      case Rel.Sort r ->
          "Sort by " + order(r.keys()) + presorted(r.keys().subList(0, r.presorted()));
      case Rel.Reorder r -> "Reorder by " + order(r.keys());
      case Rel.Limit r ->
          "Limit "
              + of(r.count())
              + (r.offset() == Scalars.NULL ? "" : " offset " + of(r.offset()));
      case Rel.HashLookup r -> "Hash Lookup" + on(r.keys(), r.values(), List.of());
      case Rel.Join r -> "Join " + r.type();
      case Rel.HashJoin r ->
          (r.leftKeys().isEmpty() ? "Block Loop Join " : "Hash Join ")
              + r.type()
              + on(r.leftKeys(), r.rightKeys(), r.conditions());
      case Rel.SortedJoin r ->
          (r.band().closest() ? "As-Of Join " : "Range Join ")
              + r.type()
              + on(r.leftKeys(), r.rightKeys(), Rels.concat(r.band().conditions(), r.conditions()));
      case Rel.LoopJoin r -> "Nested Loop Join " + r.type();
      case Rel.Union r ->
          (r.order().isEmpty() ? "Append" : "Merge Append")
              + (r.pruning() == null ? "" : " pruned by " + list(r.pruning().operands(), ", "));
      case Rel.GapFill r -> "Gap Fill on " + r.bucket();
      case Rel.Recursive r -> "Recursive Union " + r.iteration();
    };
  }

  private static String order(List<SortKey> keys) {
    return keys.stream().map(SortKey::toString).collect(Collectors.joining(", "));
  }

  private static String presorted(List<SortKey> keys) {
    return keys.isEmpty() ? "" : " [presorted by " + order(keys) + "]";
  }

  private static String on(List<Scalar> left, List<Scalar> right, List<Scalar> more) {
    List<Scalar> all =
        Rels.concat(
            IntStream.range(0, left.size())
                .mapToObj(i -> Scalars.test(Op.EQ, left.get(i), right.get(i)))
                .toList(),
            more);
    return all.isEmpty() ? "" : " on " + list(all, " AND ");
  }

  private static String scan(Rel.Scan scan) {
    String name = scan.table().name();
    String table = " on " + name + (name.equals(scan.alias()) ? "" : " " + scan.alias());
    return switch (scan.access()) {
      case Access.Full a -> "Table Scan" + table + zones(a.zones());
      case Access.Lookup a -> "Key Lookup" + table + " [" + list(a.operands(), ", ") + "]";
      case Access.Addresses a -> "Address Lookup" + table + " [" + list(a.operands(), ", ") + "]";
      case Access.Newest _ -> "Latest Scan" + table;
      case Access.Firsts a ->
          "Skip Scan" + table + " using " + a.range().index().name() + bounds(a.range());
      case Access.Combined a -> "Index Search" + table + using(a.filters());
      case Access.Ranked a ->
          "Index Search"
              + table
              + using(a.filters())
              + " ranked by "
              + a.ranking().index().name()
              + tests(a);
      case Access.Terms a ->
          "Index Search"
              + table
              + " using "
              + a.index().name()
              + a.probes().stream()
                  .map(InvertedSearch.Probe::operator)
                  .collect(Collectors.joining(", ", " for ", ""));
      case Access.SystemLookup a -> "Key Lookup" + table + " [" + list(a.operands(), " or ") + "]";
      case Access.Search a ->
          "Index Search" + table + " using " + a.index().name() + " for " + a.function();
      case Access.Range a ->
          "Index Scan"
              + table
              + " using "
              + a.index().name()
              + bounds(a)
              + (a.reverse() ? " backward" : "")
              + (a.tests().isEmpty() ? "" : ", testing " + list(a.tests(), " AND "));
    };
  }

  private static String tests(Access.Ranked access) {
    List<Scalar> tests =
        Stream.of(access.ranking().implied(), access.ranking().bound(), access.condition())
            .filter(each -> each != Scalars.TRUE)
            .toList();
    return tests.isEmpty() ? "" : " where " + list(tests, " AND ");
  }

  private static String using(List<Access> filters) {
    StringJoiner names = new StringJoiner(", ", " using ", "").setEmptyValue("");
    for (Access filter : filters) {
      names.add(
          switch (filter) {
            case Access.Range range -> range.index().name();
            case Access.Terms terms -> terms.index().name();
            default -> ((Access.Search) filter).index().name();
          });
    }
    return names.toString();
  }

  private static List<String> zoneMaps(List<Access.Zone> zones) {
    return zones.stream().map(zone -> "zone map of " + zone.column()).distinct().toList();
  }

  private static String zones(List<Access.Zone> zones) {
    return zones.isEmpty() ? "" : " [" + String.join(", ", zoneMaps(zones)) + "]";
  }

  private static String bounds(Access.Range range) {
    StringJoiner text = new StringJoiner(", ", " [", "]").setEmptyValue("");
    List<String> leading = new ArrayList<>();
    range.prefix().forEach(values -> leading.add(values.isEmpty() ? "NULL" : list(values, " or ")));
    leading.addAll(range.skip().position(), Collections.nCopies(range.skip().width(), "each"));
    leading.forEach(text::add);
    if (range.skip().width() == 0) {
      zoneMaps(range.zones()).forEach(text::add);
    }
    if (range.place() != null) {
      text.add("band of " + of(range.place()));
    }
    if (range.low() == Access.Bound.NOT_NULL) {
      text.add("NOT NULL");
    } else if (range.low() != null) {
      text.add((range.low().inclusive() ? ">= " : "> ") + of(range.low().value()));
    }
    if (range.high() != null) {
      text.add((range.high().inclusive() ? "<= " : "< ") + of(range.high().value()));
    }
    return text.toString();
  }

  /// Returns a short name for a computed column.
  public static String label(Scalar scalar) {
    String text = of(scalar);
    return text.length() > 80 ? text.substring(0, 77) + "..." : text;
  }

  /// Renders expressions with a separator, shortening a long list.
  public static String list(Collection<? extends Scalar> scalars, String separator) {
    StringJoiner text = new StringJoiner(separator);
    int count = 0;
    for (Scalar scalar : scalars) {
      if (count++ == MAX_LISTED) {
        return text.add("...").toString();
      }
      text.add(of(scalar));
    }
    return text.toString();
  }

  private static String of(Scalar scalar) {
    return switch (scalar) {
      case Var s -> s.toString();
      case Scalar.Constant s -> Values.describe(s.value());
      case Scalar.Parameter s -> "$" + (s.index() + 1);
      case Scalar.Call s ->
          (s.name().equals(Scalar.Call.MATCHES) ? "match" : s.name())
              + "("
              + list(s.args(), ", ")
              + ")";
      case Subquery s ->
          switch (s.kind()) {
            case VALUE, ROW -> "(subquery)";
            case ARRAY -> "ARRAY(subquery)";
            case EXISTS -> "EXISTS (subquery)";
            case ANY -> list(s.args(), ", ") + " " + s.op().symbol() + " ANY (subquery)";
          };
      case Scalar.Apply s ->
          switch (s.op()) {
            case CAST -> of(s.arg(0)) + "::" + s.type();
            case IS_NULL -> of(s.arg(0)) + " IS NULL";
            case ANY ->
                of(s.arg(2))
                    .replace("<value>", of(s.arg(0)))
                    .replace("<element>", "ANY (" + of(s.arg(1)) + ")");
            case PLACEHOLDER -> s.arg(0).equals(Scalars.ZERO) ? "<value>" : "<element>";
            case ELEMENTS -> "ANY (" + of(s.arg(0)) + ")";
            case NEGATE -> "-" + of(s.arg(0));
            case IN ->
                of(s.arg(0)) + " IN (" + list(s.args().subList(1, s.args().size()), ", ") + ")";
            case LIKE, ILIKE -> of(s.arg(0)) + " " + s.op() + " " + of(s.arg(1));
            case NOT, CASE, COALESCE, PREFIX, PREFIX_END ->
                s.op() + "(" + list(s.args(), ", ") + ")";
            default -> "(" + list(s.args(), " " + s.op().symbol() + " ") + ")";
          };
    };
  }
}

package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.Analyzers;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.ScanOrigin;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.TextOptions;
import dev.varve.sql.plan.Var;
import dev.varve.sql.syntax.Against;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.json.JsonbType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Binds `MATCH`, `HIGHLIGHT` and `KNN_SEARCH`. [TextOptions#texts] has the form of a bound
/// `MATCH`, and `KNN_SEARCH` gets the name of the index whose metric it uses.
record SearchCalls(Binder binder, ExprBinder exprs) {
  private static final Scalar NO_TENANT = new Scalar.Constant(null, SqlType.TEXT);

  static boolean handles(String name) {
    return switch (name) {
      case "match", "match_against", "knn_search", Against.MATCH, Against.HIGHLIGHT -> true;
      default -> false;
    };
  }

  Scalar bind(String name, List<Scalar> args) {
    if (!binder.functions.contains(Scalar.Call.MATCHES)) {
      throw new SqlException(
          SqlState.UNDEFINED_FUNCTION, name + " needs dev.varve:varve-search on the class path");
    }
    if (name.equals("knn_search")) {
      return nearest(args);
    }
    boolean hasOptions = name.equals(Against.MATCH) || name.equals(Against.HIGHLIGHT);
    int count = args.size() - (hasOptions ? 2 : 1);
    if (count < 1 || (name.equals(Against.HIGHLIGHT) && count > 1)) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR,
          "expected MATCH(column, ...) AGAINST(query) or HIGHLIGHT(column) AGAINST(query)");
    }
    Map<String, String> given =
        hasOptions && args.getLast() instanceof Scalar.Constant(String text, SqlType _)
            ? Against.options(text)
            : new HashMap<>();
    List<Scalar> texts = args.subList(0, count).stream().map(SearchCalls::withoutDefault).toList();
    TextOptions options = options(given, texts);
    List<Scalar> bound = new ArrayList<>();
    texts.forEach(text -> bound.add(asText(text)));
    bound.add(args.get(count));
    bound.add(constant(options.toString()));
    Scalar call =
        name.equals(Against.HIGHLIGHT) ? highlight(bound, given) : score(bound, texts, options);
    if (!given.isEmpty()) {
      throw invalid(
          "%s has no option %s"
              .formatted(
                  name.equals(Against.HIGHLIGHT) ? "HIGHLIGHT" : "MATCH",
                  Names.quote(given.keySet().iterator().next())));
    }
    return call;
  }

  private static Scalar constant(String text) {
    return new Scalar.Constant(text, SqlType.TEXT);
  }

  private static SqlException invalid(String message) {
    return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
  }

  /// A null has no words, and neither has the empty text that often replaces it.
  private static Scalar withoutDefault(Scalar text) {
    if (!text.is(Op.COALESCE) || text.args().size() != 2) {
      return text;
    }
    Scalar other = text.arg(1).is(Op.CAST) ? text.arg(1).arg(0) : text.arg(1);
    return other instanceof Scalar.Constant(String value, SqlType _) && value.isEmpty()
        ? text.arg(0)
        : text;
  }

  private Scalar asText(Scalar value) {
    return value.type().base().isSame(JsonbType.JSONB)
        ? exprs.function(Scalar.Call.JSON_STRINGS, new ArrayList<>(List.of(value)))
        : value;
  }

  /// Takes the options that all text searches have out of the given ones.
  private TextOptions options(Map<String, String> given, List<Scalar> texts) {
    String analyzer = given.remove(Analyzers.OPTION);
    String typos = given.remove("typos");
    if (analyzer != null && !analyzer.matches("[^ ]+")) {
      throw invalid("there is no analyzer " + Names.quote(analyzer));
    }
    return new TextOptions(
        analyzer == null ? analyzerOf(texts) : analyzer.toLowerCase(Locale.ROOT),
        given.remove(Against.NATURAL) != null,
        typos != null && (Boolean) Casts.convert(typos, SqlType.BOOLEAN));
  }

  private String analyzerOf(List<Scalar> texts) {
    Map<String, Var> found = new TreeMap<>();
    Set<Var> seen = new HashSet<>();
    for (Deque<Scalar> pending = new ArrayDeque<>(texts); !pending.isEmpty(); ) {
      Scalar next = pending.remove();
      if (next instanceof Var column && seen.add(column)) {
        pending.addAll(column.sources());
        Table table = column.table();
        if (table != null && Analyzers.holdsText(column.type())) {
          Analyzers.all(binder.schema(), table, table.columns().get(column.ordinal()).name())
              .forEach(analyzer -> found.putIfAbsent(analyzer, column));
        }
      } else if (next.type().kind() != SqlType.Kind.BOOLEAN) {
        pending.addAll(next instanceof Subquery subquery ? subquery.columns() : next.args());
      }
    }
    if (found.size() < 2) {
      return found.isEmpty() ? Analyzers.STANDARD : found.keySet().iterator().next();
    }
    // Without such an index the call is an error, so none changes what a call finds.
    List<String> indexed = indexesOn(texts).map(Analyzers::of).distinct().toList();
    if (indexed.size() == 1) {
      return indexed.getFirst();
    }
    StringJoiner conflict = new StringJoiner(" and ");
    found.forEach((analyzer, column) -> conflict.add(analyzer + " for " + column));
    throw new SqlException(
            SqlState.COLLATION_MISMATCH,
            "the searched columns differ in their analyzers: " + conflict)
        .withHint("Choose one, as in AGAINST(query WITH (analyzer = 'standard')).");
  }

  private Scalar highlight(List<Scalar> bound, Map<String, String> given) {
    String words = requireNonNullElse(given.remove("max_words"), "0");
    if (!words.matches("\\d{1,9}")) {
      throw invalid("max_words must be a whole number, not " + Names.quote(words));
    }
    bound.add(constant(requireNonNullElse(given.remove("start_sel"), "<b>")));
    bound.add(constant(requireNonNullElse(given.remove("stop_sel"), "</b>")));
    bound.add(new Scalar.Constant(Long.valueOf(words), SqlType.BIGINT));
    return exprs.function(Scalar.Call.HIGHLIGHT, bound);
  }

  /// A score uses the statistics of an index on exactly its texts, unless a view hides some of the
  /// rows that they count.
  private Scalar score(List<Scalar> bound, List<Scalar> texts, TextOptions options) {
    ScanOrigin origin = originOf(texts);
    Index index =
        indexesOn(texts)
            .filter(each -> Analyzers.of(each).equals(options.analyzer()))
            .max(Comparator.comparing(Index::hasTenant))
            .orElse(null);
    if (origin != null && index != null) {
      List<Var> tenant =
          index.hasTenant()
              ? List.of(origin.scan().columns().get(index.columns().getLast()))
              : List.of();
      if (origin.showsWholeGroups(tenant)) {
        // The weights of the columns go by their order in the index.
        List<Scalar> key =
            IndexExpressions.of(index, origin.scan(), binder.schema(), binder.functions).key();
        IntStream.range(0, texts.size()).forEach(i -> bound.set(i, asText(key.get(i))));
        bound.add(constant(nameOf(origin.scan().table(), index)));
        bound.add(tenant.isEmpty() ? NO_TENANT : Scalars.cast(tenant.getFirst(), SqlType.TEXT));
        Scalar call = exprs.function(Scalar.Call.SCORE, bound);
        binder.scores.add(call, origin, tenant);
        return call;
      }
    }
    return exprs.function(Scalar.Call.SCORE, Rels.concat(bound, List.of(constant(""), NO_TENANT)));
  }

  private static @Nullable ScanOrigin originOf(List<Scalar> texts) {
    return Scalars.columns(texts).stream().findAny().map(Var::origin).orElse(null);
  }

  /// Returns the text indexes on exactly some values. A parent's lack its descendants' rows.
  private Stream<Index> indexesOn(List<Scalar> texts) {
    ScanOrigin origin = originOf(texts);
    if (origin == null) {
      return Stream.empty();
    }
    Table table = origin.scan().table();
    return table.indexes().stream()
        .filter(index ->
            index.isReadable()
                && index.kind().equals(Analyzers.INDEX_KIND)
                && (table.isPartitioned()
                    ? binder.schema().catalog().partitions().isComplete(table, index)
                    : !table.spansTables())
                && IndexExpressions.of(index, origin.scan(), binder.schema(), binder.functions)
                    .searches(index, texts));
  }

  /// The name has its schema if the search path would not find this index.
  private String nameOf(Table table, Index index) {
    Schema schema = binder.schema();
    Table found = schema.findIndexOwner(index.name());
    return found != null && found.id() == table.id()
        ? index.name()
        : new Name(schema.schemaName(table), index.name(), -1).sql();
  }

  private Scalar nearest(List<Scalar> args) {
    if (args.size() != 3) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "expected KNN_SEARCH(column, vector, count)");
    }
    binder.readsTableOf(args.getFirst());
    if (args.getFirst() instanceof Var column && column.table() != null) {
      Table table = column.table();
      binder.policies.requireAllRows(
          table.id(), binder.view, "KNN_SEARCH", "use ORDER BY column <-> vector LIMIT count");
      for (Index index : table.spansTables() ? List.<Index>of() : table.readableIndexes()) {
        if (index.kind().equals("vector") && index.columns().getFirst() == column.ordinal()) {
          return exprs.function(
              "knn_search", Rels.concat(args, List.of(constant(nameOf(table, index)))));
        }
      }
    }
    throw new SqlException(
        SqlState.UNDEFINED_OBJECT,
        "KNN_SEARCH needs a column with a vector index; create one, or use ORDER BY column <->"
            + " vector LIMIT count");
  }

  /// Turns a `MATCH` score into a condition, and leaves any other value alone.
  static Scalar asCondition(Binder binder, Scalar value) {
    int texts = TextOptions.texts(value);
    if (texts == 0) {
      return value;
    }
    binder.scores.remove(value);
    List<Scalar> args = List.copyOf(value.args().subList(0, texts + 2));
    return new Scalar.Call(
        Scalar.Call.MATCHES,
        binder.functions.resolve(Scalar.Call.MATCHES, args.stream().map(Scalar::type).toList()),
        args);
  }
}

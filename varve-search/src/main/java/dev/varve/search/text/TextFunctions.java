package dev.varve.search.text;

import dev.varve.search.index.NamedIndex;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.TextOptions;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.json.JsonbType;
import java.lang.ref.SoftReference;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The functions to which the binder turns `MATCH` and `HIGHLIGHT`.
public final class TextFunctions {
  private static final int REMEMBERED_MAX = 32;

  private record Request(String query, String options) {}

  private final PluginAnalyzers plugins;

  /// The parsed forms of recent queries, since a scan asks for one with each row.
  private final Map<Request, SoftReference<TextScorer>> recent = new ConcurrentHashMap<>();

  public TextFunctions(PluginAnalyzers plugins) {
    this.plugins = plugins;
  }

  public void install(FunctionRegistry functions) {
    functions.register(Scalar.Call.SCORE, match(SqlType.DOUBLE, a -> (double) score(a)));
    functions.register(
        Scalar.Call.MATCHES, match(SqlType.BOOLEAN, a -> plainScore(a, a.count() - 2) > 0));
    functions.register(
        Scalar.Call.JSON_STRINGS,
        ScalarFunction.of(
            SqlType.TEXT,
            List.of(JsonbType.JSONB),
            a ->
                TextLayout.text(
                    a.get(0) instanceof Jsonb json ? json : Jsonb.parse(a.get(0).toString()))));
    functions.register(
        Scalar.Call.HIGHLIGHT,
        ScalarFunction.of(
            SqlType.TEXT,
            List.of(
                SqlType.TEXT,
                SqlType.TEXT,
                SqlType.TEXT,
                SqlType.TEXT,
                SqlType.TEXT,
                SqlType.BIGINT),
            a ->
                new Highlighter(scorer(a.text(1), a.text(2)).query, a.text(0))
                    .mark(a.text(3), a.text(4), a.integer(5)),
            ScalarFunction.Trait.STABLE));
  }

  private static ScalarFunction match(SqlType result, ScalarFunction.Body body) {
    return ScalarFunction.of(
        result,
        List.of(SqlType.TEXT),
        body,
        ScalarFunction.Trait.VARIADIC,
        ScalarFunction.Trait.ACCEPTS_NULL,
        ScalarFunction.Trait.STABLE);
  }

  private TextScorer scorer(String query, String options) {
    Request request = new Request(query, options);
    SoftReference<TextScorer> known = recent.get(request);
    TextScorer scorer = known == null ? null : known.get();
    if (scorer == null) {
      TextOptions parsed = TextOptions.parse(options);
      scorer =
          new TextScorer(
              new TextQuery(
                  TextAnalyzer.named(parsed.analyzer(), plugins, "MATCH"), parsed, query));
      if (recent.size() >= REMEMBERED_MAX) {
        recent.clear();
      }
      recent.put(request, new SoftReference<>(scorer));
    }
    return scorer;
  }

  /// The query and its options follow the texts.
  private float plainScore(Arguments a, int texts) {
    return texts > 0
            && a.values()[texts] instanceof String query
            && a.values()[texts + 1] instanceof String options
        ? scorer(query, options).score(TextLayout.unweighted(Arrays.copyOf(a.values(), texts)))
        : 0;
  }

  /// The name of an index and the row's tenant follow the options.
  private float score(Arguments a) {
    int texts = a.count() - 4;
    String name = a.text(texts + 2);
    NamedIndex part =
        name.isEmpty()
            ? null
            : NamedIndex.find(a.context(), name).parts(a.context()).findFirst().orElse(null);
    if (part == null || !(a.values()[texts] instanceof String query)) {
      return plainScore(a, texts);
    }
    return ((TextSearch) part.reader(a.context()))
        .score(
            Arrays.copyOf(a.values(), texts),
            query,
            a.text(texts + 1),
            name,
            a.values()[texts + 3]);
  }
}

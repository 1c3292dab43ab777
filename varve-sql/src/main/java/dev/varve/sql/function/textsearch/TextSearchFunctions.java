package dev.varve.sql.function.textsearch;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.function.unaccent.UnaccentFunctions;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.JsonValue;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.textsearch.LanguageType;
import dev.varve.sql.type.textsearch.TsQuery;
import dev.varve.sql.type.textsearch.TsQuery.Operator;
import dev.varve.sql.type.textsearch.TsQueryParser;
import dev.varve.sql.type.textsearch.TsVector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The full-text functions that parse text. Each has a form that takes a configuration first, and
/// one that uses `default_text_search_config` and so cannot be indexed.
final class TextSearchFunctions {
  private static final List<String> JSON_PARTS = List.of("key", "string", "numeric", "boolean");

  /// A body whose arguments after the configuration start at `first`.
  private interface Configured {
    Object apply(LanguageType.Value language, Arguments a, int first);
  }

  private TextSearchFunctions() {}

  static void addTo(Builtins f) {
    add(
        f,
        "to_tsvector(text) tsvector",
        (language, a, at) -> analyzer(language, a).vector(List.of(a.text(at))));
    addQuery(f, "to_tsquery", (analyzer, text) -> parser(analyzer, text).standard());
    addQuery(f, "websearch_to_tsquery", (analyzer, text) -> parser(analyzer, text).web());
    addQuery(f, "plainto_tsquery", (analyzer, text) -> plain(analyzer, text, Operator.AND));
    addQuery(f, "phraseto_tsquery", (analyzer, text) -> plain(analyzer, text, Operator.PHRASE));
    add(
        f,
        "ts_headline(text, tsquery, text?) text",
        (language, a, at) -> headlines(language, a, at).apply(a.text(at)));
    for (String json : List.of("jsonb", "json")) {
      add(
          f,
          "to_tsvector(" + json + ") tsvector",
          (language, a, at) -> ofJson(language, a, at, Set.of("string")));
      add(
          f,
          "%1$s_to_tsvector(%1$s, jsonb) tsvector".formatted(json),
          (language, a, at) -> ofJson(language, a, at, jsonParts((Jsonb) a.get(at + 1))));
      add(
          f,
          "ts_headline(%1$s, tsquery, text?) %1$s".formatted(json),
          (language, a, at) -> {
            StringBuilder out = new StringBuilder();
            replaceStrings(out, (JsonValue) a.get(at), headlines(language, a, at));
            return Casts.parse(out.toString(), a.resultType(), a.context());
          });
    }
    f.add(
        "@@ ts_match_tq(text, tsquery) bool",
        a -> matches(a, TsValueFunctions.query(a, 1)),
        STABLE);
    f.add(
        "@@ ts_match_tt(text, text) bool",
        a -> matches(a, plain(analyzer(current(a), a), a.text(1), Operator.AND)),
        STABLE);
    f.add("get_current_ts_config() regconfig", a -> current(a), STABLE);
    addInspection(f);
  }

  private static void addInspection(Builtins f) {
    f.add(
        "ts_lexize(regdictionary, text) text[]",
        a -> lexemes(new Analyzer(Map.of(), a.context()), given(a), a.text(1), a));
    f.add(
        "ts_token_type(any) text",
        TableFunction.rows(
            "tokid int, alias text, description text",
            a -> {
              requireParser(a);
              return Arrays.stream(TokenKind.values())
                  .map(kind -> new Object[] {kind.number(), kind.alias(), kind.description()})
                  .iterator();
            }));
    f.add(
        "ts_parse(any, text) text",
        TableFunction.rows(
            "tokid int, token text",
            a -> {
              requireParser(a);
              return rows(a.text(1), token -> new Object[] {token.kind().number(), token.text()});
            }));
    String columns =
        "alias text, description text, token text, dictionaries _regdictionary, dictionary"
            + " regdictionary, lexemes _text";
    f.add(
        "ts_debug(regconfig, text) text",
        TableFunction.rows(columns, a -> debug(given(a), a)),
        STABLE);
    f.add("ts_debug(text) text", TableFunction.rows(columns, a -> debug(current(a), a)), STABLE);
  }

  private static void add(Builtins f, String declaration, Configured body) {
    f.add(declaration.replace("(", "(regconfig, "), a -> body.apply(given(a), a, 1));
    f.add(declaration, a -> body.apply(current(a), a, 0), STABLE);
  }

  private static void addQuery(
      Builtins f, String name, BiFunction<Analyzer, String, TsQuery> read) {
    add(
        f,
        name + "(text) tsquery",
        (language, a, at) -> {
          TsQuery query = read.apply(analyzer(language, a), a.text(at));
          if (query.root() == null) {
            a.context()
                .notice(
                    Notice.of(
                        "text-search query contains only stop words or doesn't contain lexemes,"
                            + " ignored"));
          }
          return query;
        });
  }

  private static LanguageType.Value given(Arguments a) {
    return (LanguageType.Value) a.get(0);
  }

  private static LanguageType.Value current(Arguments a) {
    return (LanguageType.Value)
        LanguageType.REGCONFIG.parse(
            a.context().settings().get(SettingTable.TEXT_SEARCH_CONFIG), a.context());
  }

  private static Analyzer analyzer(LanguageType.Value language, Arguments a) {
    return new Analyzer(Mappings.of(language, a.context()), a.context());
  }

  private static TsQueryParser parser(Analyzer analyzer, String text) {
    return new TsQueryParser(
        text,
        (operand, weights, prefix) -> analyzer.terms(operand, Operator.PHRASE, weights, prefix));
  }

  private static TsQuery plain(Analyzer analyzer, String text, Operator operator) {
    return new TsQuery(analyzer.terms(text, operator, 0, false));
  }

  private static boolean matches(Arguments a, TsQuery query) {
    return Matching.matches(analyzer(current(a), a).vector(List.of(a.text(0))), query);
  }

  private static UnaryOperator<String> headlines(
      LanguageType.Value language, Arguments a, int first) {
    Analyzer analyzer = analyzer(language, a);
    String given = a.text(first + 2, "");
    HeadlineOptions options =
        given.isEmpty() ? HeadlineOptions.DEFAULTS : HeadlineOptions.parse(given);
    return text ->
        Headline.of(analyzer, text, TsValueFunctions.query(a, first + 1), options, a.context());
  }

  private static Set<String> jsonParts(Jsonb filter) {
    Set<String> parts = new HashSet<>();
    for (Jsonb flag :
        filter.shape() == JsonValue.Shape.ARRAY ? filter.elements() : List.of(filter)) {
      String name = flag.shape() == JsonValue.Shape.STRING ? TextCase.lower(flag.string()) : "";
      if (!name.equals("all") && !JSON_PARTS.contains(name)) {
        throw Builtins.invalid(
            "wrong flag "
                + Values.describe(flag.toString())
                + "; expected \"string\", \"numeric\", \"boolean\", \"key\" or \"all\"");
      }
      parts.addAll(name.equals("all") ? JSON_PARTS : List.of(name));
    }
    return parts;
  }

  private static TsVector ofJson(
      LanguageType.Value language, Arguments a, int index, Set<String> parts) {
    List<String> texts = new ArrayList<>();
    collect((JsonValue) a.get(index), parts, texts);
    return analyzer(language, a).vector(texts);
  }

  private static void collect(JsonValue value, Set<String> parts, List<String> texts) {
    if (parts.contains(
        value.shape() == JsonValue.Shape.NUMBER ? "numeric" : value.shape().sqlName())) {
      texts.add(requireNonNull(value.unquoted()));
    }
    value.elements().forEach(element -> collect(element, parts, texts));
    for (JsonValue.Member member : value.entries()) {
      if (parts.contains("key")) {
        texts.add(member.key());
      }
      collect(member.value(), parts, texts);
    }
  }

  private static void replaceStrings(
      StringBuilder out, JsonValue value, UnaryOperator<String> edit) {
    if (value.shape() == JsonValue.Shape.STRING) {
      Json.appendQuoted(out, edit.apply(requireNonNull(value.unquoted())));
    } else if (value.shape().isScalar()) {
      out.append(value.toString().strip());
    } else {
      boolean array = value.shape() == JsonValue.Shape.ARRAY;
      int start = out.append(array ? '[' : '{').length();
      for (JsonValue element : value.elements()) {
        replaceStrings(out.append(out.length() > start ? "," : ""), element, edit);
      }
      for (JsonValue.Member member : value.entries()) {
        Json.appendQuoted(out.append(out.length() > start ? "," : ""), member.key());
        replaceStrings(out.append(':'), member.value(), edit);
      }
      out.append(array ? ']' : '}');
    }
  }

  private static void requireParser(Arguments a) {
    String name = a.get(0).toString();
    if (!name.matches("(pg_catalog\\.)?default|" + Tokenizer.OID)) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT, "text search parser " + Names.quote(name) + " does not exist");
    }
  }

  private static Iterator<@Nullable Object[]> rows(
      String text, Function<Tokenizer.Token, @Nullable Object[]> row) {
    Tokenizer tokens = new Tokenizer(text);
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return tokens.hasNext();
      }

      @Override
      public @Nullable Object[] next() {
        return row.apply(tokens.next());
      }
    };
  }

  /// Returns null for an unknown word. The dictionary `unaccent` knows only those that it changes.
  private static @Nullable ArrayValue lexemes(
      Analyzer analyzer, LanguageType.Value dictionary, String word, Arguments a) {
    boolean filters = dictionary.equals(LanguageType.UNACCENT);
    String lexeme =
        filters
            ? UnaccentFunctions.unaccent(a.context(), word)
            : analyzer.lexeme(dictionary.oid(), word);
    return filters && word.equals(lexeme)
        ? null
        : ArrayValue.of(SqlType.TEXT, Stream.ofNullable(lexeme).toList());
  }

  private static Iterator<?> debug(LanguageType.Value language, Arguments a) {
    Analyzer analyzer = analyzer(language, a);
    return rows(
        a.text(a.count() - 1),
        token -> {
          List<LanguageType.Value> chain =
              analyzer.dictionaries(token.kind()).stream()
                  .map(oid -> new LanguageType.Value(LanguageType.REGDICTIONARY, oid))
                  .toList();
          LanguageType.Value name =
              chain.stream()
                  .filter(each -> lexemes(analyzer, each, token.text(), a) != null)
                  .findFirst()
                  .orElse(null);
          return new @Nullable Object[] {
            token.kind().alias(),
            token.kind().description(),
            token.text(),
            ArrayValue.of(LanguageType.REGDICTIONARY.type(), chain),
            name,
            name == null ? null : lexemes(analyzer, name, token.text(), a)
          };
        });
  }
}

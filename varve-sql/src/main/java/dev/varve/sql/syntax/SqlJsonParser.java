package dev.varve.sql.syntax;

import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the SQL/JSON forms into calls of functions whose names are in upper case. Their clauses
/// become literal arguments.
final class SqlJsonParser {
  static final Set<String> FUNCTIONS =
      Tokens.words(
          "json json_serialize json_object json_array json_objectagg json_arrayagg json_exists"
              + " json_value json_query");

  /// What a query yields instead of a missing value or an error.
  private record Fallback(boolean raises, Expr value) {}

  private final Tokens in;
  private final ExprParser exprs;
  private final QueryParser queries;
  private final int at;

  SqlJsonParser(Tokens in, ExprParser exprs, QueryParser queries, int at) {
    this.in = in;
    this.exprs = exprs;
    this.queries = queries;
    this.at = at;
  }

  /// Parses what follows `IS JSON`.
  Expr isJson(Expr operand) {
    boolean typed = in.at("value") || in.at("scalar") || in.at("array") || in.at("object");
    return call("IS_JSON", operand, literal(typed ? in.next().text() : "value"), literal(unique()));
  }

  /// Parses the arguments and the closing parenthesis of one of the [#FUNCTIONS]. Without clauses,
  /// the result is an ordinary call, because the application may have a function of that name.
  Expr function(String name) {
    if (name.endsWith("agg")) {
      return aggregate(name.equals("json_objectagg"));
    }
    if (name.equals("json_array") && (in.at("select") || in.at("with") || in.at("values"))) {
      Expr rows = new Expr.Subquery(queries.query(), at);
      return constructor("ARRAY", List.of(new Expr.Operation("array query", List.of(rows), at)));
    }
    List<Expr> arguments = atEndOfList() ? List.of() : in.list(() -> formatted(exprs.expression()));
    boolean emptyObject = name.equals("json_object") && arguments.isEmpty();
    return in.at(")") && !emptyObject
        ? closed(new Expr.Call(name, arguments, at))
        : withClauses(name, arguments);
  }

  /// Returns what an ordinary call of one of the [#FUNCTIONS] stands for, or null for other calls.
  static @Nullable Expr expand(Expr.Call call) {
    String name = call.name();
    if (!FUNCTIONS.contains(name) || name.endsWith("agg") || name.equals("json_object")) {
      return null;
    }
    Tokens end = new Tokens(")", 0, _ -> {});
    QueryParser queries = new QueryParser(end);
    return new SqlJsonParser(end, queries.exprs, queries, call.position())
        .withClauses(name, call.arguments());
  }

  private void requireCount(String name, List<Expr> arguments, int count) {
    if (arguments.size() != count) {
      throw new SqlException(
              SqlState.SYNTAX_ERROR,
              name + " takes " + (count == 1 ? "one argument" : "two arguments") + " here")
          .at(at);
    }
  }

  private Expr withClauses(String name, List<Expr> given) {
    List<Expr> arguments = new ArrayList<>(given);
    return switch (name) {
      case "json" -> {
        requireCount(name, given, 1);
        yield closed(call("JSON", given.getFirst(), literal(unique())));
      }
      case "json_serialize" -> {
        requireCount(name, given, 1);
        yield closed(converted(call("JSON", given.getFirst(), literal(false)), returning("text")));
      }
      case "json_object" -> object(arguments);
      case "json_array" -> {
        arguments.addFirst(literal(absentOnNull(true)));
        yield constructor("ARRAY", arguments);
      }
      default -> {
        requireCount(name, given, 2);
        arguments.add(passing());
        List<Expr> clauses =
            switch (name) {
              case "json_exists" -> List.of(existsOnError());
              case "json_value" -> clauses(true, returning("text"));
              default -> clauses(false, returning("jsonb"));
            };
        arguments.addAll(clauses);
        yield closed(new Expr.Call(name.toUpperCase(Locale.ROOT), arguments, at));
      }
    };
  }

  /// Parses the parentheses after `JSON_TABLE`.
  Query.FunctionItem table() {
    in.expect("(");
    Expr document = formatted(exprs.expression());
    in.expect(",");
    Expr path = namedPath();
    List<Expr> arguments = new ArrayList<>(List.of(document, passing()));
    List<Query.ColumnDefinition> columns = new ArrayList<>();
    arguments.addAll(level(path, columns));
    boolean raises = in.at("error");
    if (in.acceptAny("error", "empty")) {
      in.accept("array");
      in.expect("on", "error");
    }
    arguments.add(2, literal(raises));
    return new Query.FunctionItem(closed(new Expr.Call("JSON_TABLE", arguments, at)), columns);
  }

  private Expr path(String text) {
    return new Expr.Cast(literal(text), type("jsonpath"), at);
  }

  private Expr path() {
    if (in.peek().kind() != Token.Kind.STRING) {
      throw in.expected("a path in quotes");
    }
    return path(in.next().text());
  }

  /// The name has no effect, as in PostgreSQL.
  private Expr namedPath() {
    Expr path = path();
    if (in.accept("as")) {
      in.name();
    }
    return path;
  }

  /// Parses a `COLUMNS` clause. Its own columns come before those of the clauses inside it.
  private List<Expr> level(Expr path, List<Query.ColumnDefinition> columns) {
    int outer = in.enter();
    List<Expr> arguments = new ArrayList<>();
    List<Expr> nested = new ArrayList<>();
    List<Query.ColumnDefinition> nestedColumns = new ArrayList<>();
    long own = 0;
    long levels = 0;
    in.expect("columns", "(");
    do {
      boolean nests = in.peek(1).is("path") || in.peek(1).kind() == Token.Kind.STRING;
      if (nests && in.accept("nested")) {
        in.accept("path");
        nested.addAll(level(namedPath(), nestedColumns));
        levels++;
      } else {
        arguments.addAll(column(columns));
        own++;
      }
    } while (in.accept(","));
    in.expect(")");
    in.leave(outer);
    columns.addAll(nestedColumns);
    arguments.addAll(0, List.of(path, literal(own), literal(levels)));
    arguments.addAll(nested);
    return arguments;
  }

  private List<Expr> column(List<Query.ColumnDefinition> columns) {
    Name name = in.name();
    boolean ordinality = in.accept("for", "ordinality");
    TypeName type = ordinality ? type("integer") : exprs.type();
    columns.add(new Query.ColumnDefinition(name, type));
    boolean exists = in.accept("exists");
    boolean json = format() || type.array() || type.name().equals("json") || isJsonb(type);
    List<Expr> arguments = new ArrayList<>();
    arguments.add(in.accept("path") ? path() : path("$." + Json.of(name.text())));
    if (ordinality || exists) {
      arguments.add(exists ? existsOnError() : literal("ordinality"));
      arguments.addAll(Collections.nCopies(4, literal(false)));
    } else {
      boolean quotes = in.at("with") || in.at("without") || in.at("keep") || in.at("omit");
      arguments.addAll(clauses(!json && !quotes, type));
    }
    return arguments;
  }

  private Expr closed(Expr result) {
    in.expect(")");
    return result;
  }

  private Expr call(String name, Expr... arguments) {
    return new Expr.Call(name, List.of(arguments), at);
  }

  private Expr literal(@Nullable Object value) {
    return new Expr.Literal(value, at);
  }

  private TypeName type(String name) {
    return new TypeName(name, List.of(), at);
  }

  private boolean format() {
    boolean json = in.accept("format", "json");
    if (json && in.accept("encoding") && !in.accept("utf8")) {
      throw in.unsupported("a JSON encoding other than UTF8");
    }
    return json;
  }

  private Expr formatted(Expr value) {
    return format() ? call("FORMAT_JSON", value) : value;
  }

  private boolean unique() {
    boolean unique = in.accept("with", "unique");
    if (unique || in.accept("without", "unique")) {
      in.accept("keys");
    }
    return unique;
  }

  private boolean absentOnNull(boolean byDefault) {
    boolean absent = in.accept("absent", "on");
    if (!absent && !in.accept("null", "on")) {
      return byDefault;
    }
    in.expect("null");
    return absent;
  }

  private TypeName returning(String byDefault) {
    if (!in.accept("returning")) {
      return type(byDefault);
    }
    TypeName type = exprs.type();
    format();
    return type;
  }

  private static boolean isJsonb(TypeName type) {
    return type.name().equals("jsonb");
  }

  private Expr converted(Expr json, TypeName type) {
    return type.name().equals("bytea")
        ? call("convert_to", new Expr.Cast(json, type("text"), at), literal("UTF8"))
        : new Expr.Cast(json, type, at);
  }

  private boolean atEndOfList() {
    return in.at(")") || in.at("returning");
  }

  private boolean acceptSeparator() {
    return in.acceptAny(":", "value");
  }

  private Expr value() {
    if (!acceptSeparator()) {
      throw in.expected("\":\" or VALUE");
    }
    return formatted(exprs.expression());
  }

  /// @param pairs the first key, unless the object is empty
  private Expr object(List<Expr> pairs) {
    if (!pairs.isEmpty()) {
      requireCount("json_object", pairs, 1);
      pairs.add(value());
      while (in.accept(",")) {
        pairs.add(exprs.expression());
        pairs.add(value());
      }
    }
    pairs.addAll(0, List.of(literal(absentOnNull(false)), literal(unique())));
    return constructor("OBJECT", pairs);
  }

  private Expr constructor(String kind, List<Expr> arguments) {
    Expr json = new Expr.Call("JSON_" + kind, arguments, at);
    return closed(converted(json, returning("json")));
  }

  private Expr aggregate(boolean object) {
    List<Expr> arguments =
        object ? List.of(exprs.expression(), value()) : List.of(formatted(exprs.expression()));
    List<Query.Order> order = queries.orderBy();
    String strict = absentOnNull(!object) ? "_strict" : "";
    String name = (object ? "_object_agg" + (unique() ? "_unique" : "") : "_agg") + strict;
    TypeName type = returning("json");
    in.expect(")");
    return converted(
        exprs.calls.aggregate(
            (isJsonb(type) ? "jsonb" : "json") + name, arguments, false, order, at),
        type);
  }

  private Expr passing() {
    List<Expr> pairs = new ArrayList<>();
    if (in.accept("passing")) {
      do {
        Expr value = formatted(exprs.expression());
        in.expect("as");
        pairs.addAll(List.of(literal(in.label().text()), value));
      } while (in.accept(","));
    }
    return new Expr.Call("jsonb_build_object", pairs, at);
  }

  private Expr existsOnError() {
    String onError = "false";
    if (in.at("true") || in.at("false") || in.at("unknown") || in.at("error")) {
      onError = in.next().text();
      in.expect("on", "error");
    }
    return literal(onError);
  }

  /// Parses the clauses after `RETURNING`.
  private List<Expr> clauses(boolean scalar, TypeName type) {
    String form = scalar ? "scalar" : form();
    Fallback none = new Fallback(false, literal(null));
    Fallback first = fallback(scalar);
    boolean empty = first != null && in.accept("empty");
    Fallback onEmpty = empty ? first : none;
    Fallback onError = empty ? fallback(scalar) : first;
    if (onError == null) {
      onError = none;
    } else {
      in.expect("error");
    }
    List<Expr> arguments = new ArrayList<>(List.of(literal(form)));
    for (Fallback each : List.of(onEmpty, onError)) {
      arguments.addAll(List.of(literal(each.raises), new Expr.Cast(each.value, type, at)));
    }
    return arguments;
  }

  /// Parses the clauses for wrappers and quotes.
  private String form() {
    String form = "plain";
    if (in.at("with") || in.at("without")) {
      if (in.next().is("with")) {
        form = in.at("conditional") ? "conditional" : "wrapped";
        in.acceptAny("conditional", "unconditional");
      }
      in.accept("array");
      in.expect("wrapper");
    }
    if (in.at("omit") && !form.equals("plain")) {
      throw in.expected("no OMIT QUOTES after WITH WRAPPER");
    }
    boolean omit = in.accept("omit", "quotes");
    if ((omit || in.accept("keep", "quotes")) && in.accept("on", "scalar")) {
      in.expect("string");
    }
    return omit ? "unquoted" : form;
  }

  /// Parses a clause up to its `ON`, or returns null if there is none.
  private @Nullable Fallback fallback(boolean scalar) {
    boolean raises = in.at("error");
    Expr value;
    if (in.acceptAny("null", "error")) {
      value = literal(null);
    } else if (in.accept("default")) {
      value = exprs.expression();
    } else if (!scalar && in.accept("empty")) {
      value = literal(in.at("object") ? "{}" : "[]");
      in.acceptAny("object", "array");
    } else {
      return null;
    }
    in.expect("on");
    return new Fallback(raises, value);
  }
}

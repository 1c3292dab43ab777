package dev.varve.sql.syntax;

import dev.varve.sql.syntax.Query.JoinKind;
import dev.varve.sql.syntax.Query.SetKind;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses queries.
final class QueryParser {
  private static final Set<String> CONTINUATIONS =
      Tokens.words("union intersect except order limit offset fetch");

  private static final Set<String> LIST_ENDS =
      Tokens.words("from where group having union intersect except order limit offset ) ;");

  private static final Set<String> LABELS_AFTER_AS =
      Tokens.words(
          "char character day filter hour minute month over precision second to varying within"
              + " without year");

  /// The most rows of `VALUES` that are always kept as a tree.
  private static final int SHORT_VALUES = 256;

  private final Tokens in;
  final ExprParser exprs;

  /// Whether the next outermost `SELECT` may have `INTO`, and the clause if it had one.
  boolean allowsInto;

  QueryTableParser.@Nullable Into into;

  QueryParser(Tokens in) {
    this.in = in;
    exprs = new ExprParser(in, this);
  }

  /// Returns whether the next parenthesis holds a query. It does in `((SELECT 1) UNION ...)`, but
  /// not in `((SELECT 1) + 2)`.
  boolean atSubquery() {
    int open = 0;
    while (open <= Parser.MAX_NESTING && in.peek(open).is("(")) {
      open++;
    }
    Token first = in.peek(open);
    if (open == 0
        || !(first.is("select")
            || first.is("with")
            || first.is("table")
            || (first.is("values") && in.peek(open + 1).is("(")))) {
      return false;
    }
    for (int i = open, depth = open; depth > 1 && in.peek(i).kind() != Token.Kind.END; i++) {
      depth += in.peek(i).is("(") ? 1 : in.peek(i).is(")") ? -1 : 0;
      if (depth < open) {
        open = depth;
        if (!in.peek(i + 1).is(")") && !CONTINUATIONS.contains(in.peek(i + 1).text())) {
          return false;
        }
      }
    }
    return true;
  }

  Query parenthesized() {
    int outer = in.enter();
    in.expect("(");
    Query query = query();
    in.expect(")");
    in.leave(outer);
    return query;
  }

  /// @param top whether the clause belongs to the outermost statement, where it may change rows
  List<Query.CommonTable> with(boolean top) {
    if (!in.accept("with")) {
      return List.of();
    }
    boolean recursive = in.accept("recursive");
    return in.list(() -> commonTable(recursive, top));
  }

  private Query.CommonTable commonTable(boolean recursive, boolean top) {
    Name name = in.name();
    List<Name> columns = in.optionalNames();
    in.expect("as");
    boolean repeated = in.accept("not", "materialized");
    boolean materialized = !repeated && in.accept("materialized");
    in.chain();
    int outer = in.enter();
    in.expect("(");
    List<Query.CommonTable> with = with(false);
    Statement statement = new DmlParser(in, this).statement(with);
    if (statement != null && !top) {
      throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "WITH can change rows only at the top level of a statement, and not in a view or"
                  + " cursor")
          .at(name.position());
    }
    statement = statement == null ? query(with) : statement;
    in.expect(")");
    in.leave(outer);
    return new Query.CommonTable(
        name,
        columns,
        statement,
        recursive,
        materialized,
        repeated,
        in.accept("search") ? search() : null,
        in.accept("cycle") ? cycle() : null);
  }

  private Query.Search search() {
    boolean depthFirst = in.accept("depth");
    if (!depthFirst) {
      in.expect("breadth");
    }
    in.expect("first", "by");
    List<Name> by = in.list(in::name);
    in.expect("set");
    return new Query.Search(depthFirst, by, in.name());
  }

  private Query.Cycle cycle() {
    List<Name> by = in.list(in::name);
    in.expect("set");
    Name mark = in.name();
    Expr found = new Expr.Literal(true, mark.position());
    Expr otherwise = new Expr.Literal(false, mark.position());
    if (in.accept("to")) {
      found = exprs.operand();
      in.expect("default");
      otherwise = exprs.operand();
    }
    in.expect("using");
    return new Query.Cycle(by, mark, found, otherwise, in.name());
  }

  Query query() {
    return query(with(false));
  }

  Query query(List<Query.CommonTable> with) {
    in.reference();
    Query.Body body = intersection();
    while (in.at("union") || in.at("except")) {
      body = setOperation(body, this::intersection);
    }
    List<Query.Order> order = orderBy();
    List<Locking> locking = Locking.parse(in);
    Limit limit = limit();
    Expr offset = clause("offset");
    if (offset != null) {
      in.acceptAny("row", "rows");
      limit = limit == null ? limit() : limit;
    }
    boolean withTies = limit != null && limit.withTies;
    if (withTies && order.isEmpty()) {
      throw in.error(SqlState.SYNTAX_ERROR, "WITH TIES needs ORDER BY");
    }
    return new Query(
        with,
        body,
        order,
        limit == null ? null : limit.count,
        offset,
        withTies,
        locking.isEmpty() ? Locking.parse(in) : locking);
  }

  private record Limit(Expr count, boolean withTies) {}

  private @Nullable Limit limit() {
    if (in.accept("fetch", "first") || in.accept("fetch", "next")) {
      Expr count =
          in.at("row") || in.at("rows") ? new Expr.Literal(1L, in.position()) : exprs.operand();
      if (!in.acceptAny("row", "rows")) {
        in.nonstandard("Add ROWS.");
      }
      boolean withTies = in.accept("with", "ties");
      if (!withTies) {
        in.expect("only");
      }
      return new Limit(count, withTies);
    }
    return in.accept("limit", "all") || !in.accept("limit")
        ? null
        : new Limit(exprs.expression(), false);
  }

  @Nullable Expr clause(String keyword) {
    return in.accept(keyword) ? exprs.expression() : null;
  }

  private Query.Body intersection() {
    Query.Body body = simple();
    while (in.at("intersect")) {
      body = setOperation(body, this::simple);
    }
    return body;
  }

  private Query.Body setOperation(Query.Body left, Supplier<Query.Body> right) {
    Token operator = in.next();
    boolean all = in.at("all");
    in.acceptAny("all", "distinct");
    in.chain();
    return new Query.SetOperation(
        SetKind.valueOf(operator.text().toUpperCase(Locale.ROOT)),
        all,
        left,
        right.get(),
        operator.start());
  }

  private Query.Body simple() {
    int at = in.position();
    if (in.at("(")) {
      return new Query.Nested(parenthesized());
    }
    if (in.accept("values")) {
      return new Query.ValueRows(in.longList(List.of(), SHORT_VALUES, this, QueryParser::row), at);
    }
    if (in.accept("table")) {
      boolean only = only();
      Name table = relationName();
      return new Query.Select(
          List.of(new Query.Item(new Expr.Star(null, at), null)),
          new Query.Named(table, table, List.of(), only));
    }
    in.expect("select");
    List<Expr> distinctOn =
        in.accept("distinct", "on") ? in.parenthesized(exprs::expression) : List.of();
    boolean distinct = distinctOn.isEmpty() && !in.accept("all") && in.accept("distinct");
    List<Query.Item> items =
        !distinct && distinctOn.isEmpty() && atListEnd() ? List.of() : in.list(this::item);
    if (allowsInto && in.isOutermost()) {
      allowsInto = false;
      into = in.at("into") ? new QueryTableParser(in, this).into() : null;
    }
    return new Query.Select(
        distinct,
        distinctOn,
        items,
        in.accept("from") ? from() : null,
        clause("where"),
        groupBy(),
        clause("having"),
        windows(),
        by("latest", exprs::expression));
  }

  private boolean atListEnd() {
    return in.peek().kind() == Token.Kind.END || LIST_ENDS.stream().anyMatch(in.peek()::is);
  }

  private List<Expr> groupBy() {
    if (!in.accept("group")) {
      return List.of();
    }
    in.expect("by");
    int at = in.position();
    boolean distinct = !in.accept("all") && in.accept("distinct");
    List<Expr> elements = in.list(this::groupingElement);
    return distinct ? List.of(new Expr.Operation("distinct", elements, at)) : elements;
  }

  private Expr groupingElement() {
    int at = in.position();
    if (in.accept("(", ")")) {
      return new Expr.Operation("row", List.of(), at);
    }
    if ((in.at("rollup") || in.at("cube")) && in.peek(1).is("(")) {
      return new Expr.Operation(in.next().text(), in.parenthesized(exprs::expression), at);
    }
    if (!in.accept("grouping", "sets")) {
      return exprs.expression();
    }
    int outer = in.enter();
    List<Expr> sets = in.parenthesized(this::groupingElement);
    in.leave(outer);
    return new Expr.Operation("grouping sets", sets, at);
  }

  private List<Expr> row() {
    return in.parenthesized(exprs::expression);
  }

  private <T> List<T> by(String keyword, Supplier<T> element) {
    if (!in.accept(keyword)) {
      return List.of();
    }
    in.expect("by");
    return in.list(element);
  }

  private Map<String, Expr.Window> windows() {
    if (!in.accept("window")) {
      return Map.of();
    }
    Map<String, Expr.Window> windows = new LinkedHashMap<>();
    do {
      if (windows.containsKey(in.peek().text())) {
        throw in.expected("a new window name");
      }
      String name = in.name().text();
      in.expect("as");
      windows.put(name, exprs.calls.window());
      in.chain();
    } while (in.accept(","));
    return Collections.unmodifiableMap(windows);
  }

  List<Query.Order> orderBy() {
    return by("order", this::order);
  }

  private Query.Order order() {
    Expr expr = exprs.expression();
    boolean descending = !in.accept("asc") && in.accept("desc");
    if (!descending && in.accept("using")) {
      descending = in.at(">");
      if (!in.acceptAny("<", ">")) {
        throw in.error(SqlState.WRONG_OBJECT_TYPE, "ORDER BY ... USING needs the operator < or >");
      }
    }
    return new Query.Order(
        expr,
        descending,
        in.accept("nulls", "first") || (!in.accept("nulls", "last") && descending));
  }

  Query.Item item() {
    int at = in.position();
    if (in.accept("*")) {
      return new Query.Item(new Expr.Star(null, at), null);
    }
    Expr expr = exprs.expression();
    if (in.strict
        && in.peek().kind() == Token.Kind.WORD
        && LABELS_AFTER_AS.contains(in.peek().text())) {
      in.nonstandard("Write AS before this name.");
    }
    String alias = in.accept("as") || in.atName() ? in.label().text() : null;
    if (in.spans != null && alias == null) {
      in.spans.unnamed.put(expr, in.end());
    }
    return new Query.Item(expr, alias);
  }

  Query.From from() {
    int outer = in.enter();
    Query.From from = joined();
    while (in.accept(",")) {
      from =
          new Query.Join(
              JoinKind.INNER, from, joined(), null, List.of(), false, in.position(), Set.of());
      in.chain();
    }
    in.leave(outer);
    return from;
  }

  Query.From joined() {
    Query.From from = table();
    while (Stream.of("join", "inner", "left", "right", "full", "cross", "natural", "asof")
        .anyMatch(in::at)) {
      from = join(from);
      in.chain();
    }
    return from;
  }

  private Query.From asofJoin(Query.From left, int at) {
    JoinKind kind = in.accept("left") ? JoinKind.ASOF_LEFT : JoinKind.ASOF;
    in.accept(kind == JoinKind.ASOF ? "inner" : "outer");
    in.expect("join");
    Query.From right = table();
    in.expect("on");
    return new Query.Join(
        kind, left, right, exprs.expression(), List.of(), false, at, wholeRows(kind));
  }

  private Set<String> wholeRows(JoinKind kind) {
    return kind == JoinKind.INNER || kind == JoinKind.ASOF ? Set.of() : in.possibleWholeRows();
  }

  private Query.From join(Query.From left) {
    int at = in.position();
    if (in.accept("cross", "join")) {
      return new Query.Join(JoinKind.INNER, left, table(), null, List.of(), false, at, Set.of());
    }
    if (in.accept("asof")) {
      return asofJoin(left, at);
    }
    boolean natural = in.accept("natural");
    JoinKind kind =
        in.accept("left")
            ? JoinKind.LEFT
            : in.accept("right")
                ? JoinKind.RIGHT
                : in.accept("full") ? JoinKind.FULL : JoinKind.INNER;
    in.accept(kind == JoinKind.INNER ? "inner" : "outer");
    in.expect("join");
    if (natural) {
      return new Query.Join(kind, left, table(), null, List.of(), true, at, wholeRows(kind));
    }
    int outer = in.enter();
    Query.From right = joined();
    in.leave(outer);
    if (in.accept("using")) {
      Query.From join =
          new Query.Join(
              kind, left, right, null, in.parenthesized(in::name), false, at, wholeRows(kind));
      return in.accept("as") ? new Query.Aliased(join, in.name(), List.of(), true) : join;
    }
    in.expect("on");
    return new Query.Join(
        kind, left, right, exprs.expression(), List.of(), false, at, wholeRows(kind));
  }

  private Query.From table() {
    int at = in.position();
    boolean lateral = in.accept("lateral");
    if (atSubquery()) {
      return new Query.Derived(
          parenthesized(), alias(new Name("", at)), in.optionalNames(), lateral);
    }
    if (in.accept("(")) {
      Query.From nested = from();
      in.expect(")");
      Name alias = optionalAlias();
      return alias == null ? nested : new Query.Aliased(nested, alias, in.optionalNames(), false);
    }
    if (FunctionsParser.isNext(in)) {
      return new FunctionsParser(in, this).functions();
    }
    boolean only = only();
    Name name = relationName();
    Query.Named table = new Query.Named(name, alias(name), in.optionalNames(), only);
    return in.accept("tablesample") ? sample(table) : table;
  }

  /// Accepts `ONLY`, unless it is the name of a table.
  boolean only() {
    Token following = in.peek(1);
    return (following.kind() == Token.Kind.QUOTED_NAME
            || (following.kind() == Token.Kind.WORD
                && !Tokens.RESERVED.contains(following.text())
                && !following.is("set")))
        && in.accept("only");
  }

  /// Reads a table's name, and the `*` that says what holds without `ONLY`.
  Name relationName() {
    Name name = in.tableName();
    in.accept("*");
    return name;
  }

  private Query.From sample(Query.Named table) {
    if (!in.acceptAny("bernoulli", "system")) {
      throw in.error(SqlState.UNDEFINED_OBJECT, "the sampling method must be BERNOULLI or SYSTEM");
    }
    return new Query.Sampled(table, argument(), in.accept("repeatable") ? argument() : null);
  }

  private Expr argument() {
    in.expect("(");
    Expr value = exprs.expression();
    in.expect(")");
    return value;
  }

  @Nullable Name optionalAlias() {
    boolean keyword =
        (in.at("tablesample") && in.peek(2).is("(") && !in.peek(1).is("join"))
            || in.at("set")
            || in.at("asof")
            || (in.at("latest") && in.peek(1).is("by"));
    return in.accept("as") || (in.atName() && !keyword) ? in.name() : null;
  }

  /// Reads an optional alias; the default is the table's name without its schema.
  Name alias(Name table) {
    Name alias = optionalAlias();
    if (alias != null) {
      return alias;
    }
    return new Name(table.text(), table.position());
  }
}

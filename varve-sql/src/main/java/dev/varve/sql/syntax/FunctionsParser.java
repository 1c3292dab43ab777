package dev.varve.sql.syntax;

import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Parses functions in `FROM`.
record FunctionsParser(Tokens in, QueryParser queries) {
  private static final Set<String> NILADIC = Tokens.words("current_date current_timestamp");

  static boolean isNext(Tokens in) {
    return in.peek(in.peek(1).is(".") ? 3 : 1).is("(")
        || (in.peek().is("rows") && in.peek(1).is("from"))
        || NILADIC.stream().anyMatch(in.peek()::is);
  }

  Query.Functions functions() {
    List<Query.FunctionItem> items = new ArrayList<>();
    if (in.accept("rows", "from")) {
      in.parenthesized(this::item).forEach(item -> items.addAll(expand(item)));
    } else if (FileCallParser.isNext(in)) {
      items.add(new Query.FunctionItem(new FileCallParser(in, queries).call(), List.of()));
    } else if (in.accept("json_table")) {
      items.add(new SqlJsonParser(in, queries.exprs, queries, in.position()).table());
    } else {
      items.addAll(expand(new Query.FunctionItem(call(), List.of())));
    }
    boolean ordinality = in.accept("with", "ordinality");
    Name alias = null;
    if (in.at("as") && in.peek(1).is("(")) {
      in.next();
    } else {
      alias = queries.optionalAlias();
      if (alias == null || !atDefinitions()) {
        return new Query.Functions(
            items, ordinality, alias, alias == null ? List.of() : in.optionalNames());
      }
    }
    if (items.size() > 1 || !items.getFirst().columns().isEmpty() || ordinality) {
      throw in.error(
          SqlState.SYNTAX_ERROR,
          "with several functions or WITH ORDINALITY, each column definition list goes after its"
              + " function in ROWS FROM");
    }
    return new Query.Functions(
        List.of(new Query.FunctionItem(withoutRowType(items.getFirst().call()), definitions())),
        false,
        alias,
        List.of());
  }

  /// With a null `record`, `json_populate_record` and its relatives mean `json_to_record`.
  private static Expr withoutRowType(Expr expr) {
    return (expr instanceof Expr.Call call
            && call.name().matches("jsonb?_populate_record(set)?")
            && call.arguments().size() == 2
            && call.arguments().getFirst() instanceof Expr.Cast cast
            && cast.operand() instanceof Expr.Literal base
            && base.value() == null
            && cast.type().name().equals("record"))
        ? new Expr.Call(
            call.name().replace("populate", "to"), call.arguments().subList(1, 2), call.position())
        : expr;
  }

  private Query.FunctionItem item() {
    return new Query.FunctionItem(call(), in.accept("as") ? definitions() : List.of());
  }

  private Expr call() {
    if (!isNext(in)) {
      throw in.expected("a function call");
    }
    return queries.exprs.operand();
  }

  /// `unnest` of several arrays stands for one call for each.
  private static List<Query.FunctionItem> expand(Query.FunctionItem item) {
    if (!(item.call() instanceof Expr.Call call)
        || !call.name().equals("unnest")
        || call.arguments().size() < 2
        || !item.columns().isEmpty()) {
      return List.of(item);
    }
    return call.arguments().stream()
        .map(
            array ->
                new Query.FunctionItem(
                    new Expr.Call("unnest", List.of(array), call.position()), List.of()))
        .toList();
  }

  private boolean atDefinitions() {
    return in.at("(") && !in.peek(2).is(",") && !in.peek(2).is(")");
  }

  private List<Query.ColumnDefinition> definitions() {
    return in.parenthesized(() -> new Query.ColumnDefinition(in.name(), queries.exprs.type()));
  }
}

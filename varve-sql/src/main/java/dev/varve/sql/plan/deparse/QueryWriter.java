package dev.varve.sql.plan.deparse;

import dev.varve.sql.plan.bind.Meanings;
import dev.varve.sql.plan.deparse.Term.Form;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Locking;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Reparsed;
import dev.varve.sql.syntax.Spelling;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Writes one query.
final class QueryWriter {
  /// A column of a select list.
  private record Output(String name, Supplier<Term> value, Meanings.@Nullable Source column) {}

  private final ExprWriter exprs;
  private final Meanings meanings;
  private final Layout layout;
  private final List<String> names;
  private final boolean namesMatter;

  /// The types of the set operation that this query is a part of, if any.
  private List<SqlType> wanted = List.of();

  private List<Output> outputs = List.of();

  /// @param names the columns of the view, or none for a nested query
  /// @param namesMatter whether anything can refer to the columns by name
  QueryWriter(ExprWriter exprs, List<String> names, boolean namesMatter) {
    this.exprs = exprs;
    this.names = names;
    this.namesMatter = namesMatter;
    meanings = exprs.meanings;
    layout = exprs.layout;
  }

  String write(Query query) {
    if (query.body() instanceof Query.Nested nested && query.equals(new Query(nested))) {
      return write(nested.query());
    }
    int indent = layout.indent;
    exprs.aliases.enter();
    FromWriter from = new FromWriter(exprs);
    if (query.body() instanceof Query.Select select && select.from() != null) {
      from.declare(select.from());
    }
    StringBuilder text = new StringBuilder(with(query.with()));
    text.append(
        switch (query.body()) {
          case Query.Select select -> select(select, from);
          case Query.ValueRows rows -> values(rows);
          default -> {
            wanted = wanted.isEmpty() ? meanings.types(query.body()) : wanted;
            yield part(query.body(), namesMatter);
          }
        });
    if (!query.order().isEmpty()) {
      StringJoiner keys = new StringJoiner(", ", layout.clause(" ORDER BY ", 1), "");
      query
          .order()
          .forEach(key -> keys.add(sortKey(query.body(), key.expr()) + CallWriter.direction(key)));
      text.append(keys);
    }
    limit(query, text);
    exprs.aliases.leave();
    layout.indent = indent;
    return text.toString();
  }

  private void limit(Query query, StringBuilder text) {
    if (query.offset() != null) {
      text.append(layout.clause(" OFFSET ", 0)).append(exprs.write(query.offset()).text());
    }
    if (query.limit() != null) {
      String count = exprs.write(query.limit()).text();
      text.append(
          query.withTies()
              ? layout.clause(" FETCH FIRST (" + count + ") ROWS WITH TIES", 0)
              : layout.clause(" LIMIT " + (count.equals("NULL") ? "ALL" : count), 0));
    }
    for (Locking locking : query.locking()) {
      text.append(layout.clause(" FOR " + locking.strength().name().replace('_', ' '), 0));
      StringJoiner tables = new StringJoiner(", ", " OF ", "").setEmptyValue("");
      locking.tables().forEach(table -> tables.add(exprs.aliases.table(table.text())));
      text.append(tables);
      if (locking.policy() != Locking.Policy.WAIT) {
        text.append(' ').append(locking.policy().name().replace('_', ' '));
      }
    }
  }

  private String with(List<Query.CommonTable> tables) {
    if (tables.isEmpty()) {
      return "";
    }
    layout.indent += Layout.STEP;
    StringJoiner text =
        new StringJoiner(", ", tables.getFirst().recursive() ? " WITH RECURSIVE " : " WITH ", "");
    for (Query.CommonTable table : tables) {
      if (!(table.statement() instanceof Query query)
          || table.search() != null
          || table.cycle() != null) {
        throw new Unwritable();
      }
      StringJoiner columns = new StringJoiner(", ", "(", ")").setEmptyValue("");
      table.columns().forEach(column -> columns.add(Spelling.name(column.text())));
      text.add(
          Spelling.name(table.name().text())
              + columns
              + (table.materialized() ? " AS MATERIALIZED (" : " AS (")
              + layout.line(0)
              + new QueryWriter(exprs, List.of(), true).write(query)
              + layout.line(0)
              + ")");
    }
    layout.indent -= Layout.STEP;
    return text + layout.line(0);
  }

  /// Writes a set operation or one of its sides.
  private String part(Query.Body body, boolean visible) {
    if (!(bare(body) instanceof Query.SetOperation operation)) {
      QueryWriter side = new QueryWriter(exprs, names, visible);
      side.wanted = wanted;
      return bare(body) instanceof Query.Nested nested
          ? "(" + side.write(nested.query()) + ")"
          : side.write(new Query(bare(body)));
    }
    boolean differs =
        bare(operation.left()) instanceof Query.SetOperation left
            && (left.kind() != operation.kind() || left.all() != operation.all());
    String left =
        differs
            ? indented(operation.left(), visible) + layout.line(0) + ") "
            : part(operation.left(), visible) + layout.line(0);
    return left
        + operation.kind()
        + (operation.all() ? " ALL " : " ")
        + (bare(operation.right()) instanceof Query.SetOperation
            ? indented(operation.right(), false) + layout.line(0) + ")"
            : layout.line(0) + part(operation.right(), false));
  }

  private String indented(Query.Body body, boolean visible) {
    layout.indent += Layout.STEP;
    String text = "(" + layout.line(0) + part(body, visible);
    layout.indent -= Layout.STEP;
    return text;
  }

  /// Removes the parentheses around a query that has no clauses of its own.
  private static Query.Body bare(Query.Body body) {
    return body instanceof Query.Nested(Query inner) && inner.equals(new Query(inner.body()))
        ? bare(inner.body())
        : body;
  }

  private String values(Query.ValueRows values) {
    List<SqlType> types = meanings.types(values);
    if (values.rows() instanceof Reparsed || !names.isEmpty()) {
      throw new Unwritable();
    }
    layout.indent += Layout.STEP;
    StringJoiner rows = new StringJoiner(", ", " VALUES ", "");
    for (List<Expr> row : values.rows()) {
      if (row.size() != types.size()) {
        throw new Unwritable();
      }
      StringJoiner text = new StringJoiner(",", "(", ")");
      for (int i = 0; i < row.size(); i++) {
        text.add(typed(exprs.write(row.get(i)), types, i).text());
      }
      rows.add(text.toString());
    }
    return rows.toString();
  }

  private Term typed(Term term, List<SqlType> types, int index) {
    boolean known = index < types.size() && types.get(index).kind() != SqlType.Kind.NULL;
    return exprs.types.adopt(term, known ? types.get(index) : SqlType.TEXT);
  }

  private List<Output> outputs(Query.Select select) {
    List<Output> all = new ArrayList<>();
    for (Query.Item item : select.items()) {
      if (item.expr() instanceof Expr.Star star) {
        for (Meanings.Source column : meanings.expand(select, star)) {
          all.add(new Output(column.name(), () -> exprs.aliases.column(column), column));
        }
      } else {
        all.add(
            new Output(
                item.alias() == null ? Meanings.nameOf(item.expr()) : item.alias(),
                () -> exprs.write(item.expr()),
                item.expr() instanceof Expr.ColumnName name ? meanings.column(name) : null));
      }
    }
    return all;
  }

  private String select(Query.Select select, FromWriter from) {
    layout.indent += Layout.STEP;
    outputs = outputs(select);
    if (!names.isEmpty() && names.size() != outputs.size()) {
      throw new Unwritable();
    }
    StringBuilder text = new StringBuilder(select.distinct() ? " SELECT DISTINCT" : " SELECT");
    if (!select.distinctOn().isEmpty()) {
      text.append(" DISTINCT ON (" + list(select.distinctOn(), key -> sortKey(select, key)) + ")");
    }
    for (int i = 0; i < outputs.size(); i++) {
      Output output = outputs.get(i);
      Term term = typed(output.value.get(), wanted, i);
      String value =
          term.form() == Form.COLUMN && term.text().endsWith(".*") ? wholeRow(term) : term.text();
      String own =
          output.column != null
              ? exprs.aliases.name(output.column)
              : namesMatter ? null : "?column?";
      boolean breaks = i > 0 && value.charAt(0) != Layout.BREAK;
      text.append(i == 0 ? " " : ", ").append(breaks ? layout.clause("", 4) : "").append(value);
      text.append(name(i).equals(own) ? "" : " AS " + Spelling.name(name(i)));
    }
    if (select.from() != null) {
      text.append(layout.clause(" FROM ", 2)).append(from.writeList(select.from()));
    }
    if (select.where() != null) {
      text.append(layout.clause(" WHERE ", 1)).append(exprs.condition(select.where()).text());
    }
    if (!select.groupBy().isEmpty()) {
      text.append(layout.clause(" GROUP BY ", 1)).append(list(select.groupBy(), this::groupKey));
    }
    if (select.having() != null) {
      text.append(layout.clause(" HAVING ", 0)).append(exprs.condition(select.having()).text());
    }
    StringJoiner windows =
        new StringJoiner(", ", layout.clause(" WINDOW ", 1), "").setEmptyValue("");
    select
        .windows()
        .forEach(
            (name, window) ->
                windows.add(Spelling.name(name) + " AS " + new CallWriter(exprs).window(window)));
    text.append(windows);
    if (!select.latestBy().isEmpty()) {
      text.append(layout.clause(" LATEST BY ", 1))
          .append(Term.list(exprs.writeAll(select.latestBy())));
    }
    return text.toString();
  }

  /// In a select list, `table.*` would stand for the columns.
  private String wholeRow(Term row) {
    return row.text() + "::" + exprs.types.name(row.type());
  }

  private String name(int index) {
    return names.isEmpty() ? outputs.get(index).name : names.get(index);
  }

  private static String list(List<Expr> exprs, Function<Expr, String> writer) {
    return exprs.stream().map(writer).collect(Collectors.joining(", "));
  }

  /// Returns the column of the select list that a position or a name means, or null.
  private @Nullable Output output(Expr key) {
    if (key instanceof Expr.Literal(Long position, int _)) {
      return outputs.get(position.intValue() - 1);
    }
    return key instanceof Expr.ColumnName name && meanings.value(name) == null
        ? outputs.stream()
            .filter(each -> each.name.equals(name.name()))
            .findFirst()
            .orElseThrow(Unwritable::new)
        : null;
  }

  private String sortKey(Query.Body body, Expr key) {
    if (!(body instanceof Query.Select)) {
      return position(body, key);
    }
    Output output = output(key);
    Meanings.Source column =
        output != null
            ? output.column
            : key instanceof Expr.ColumnName name ? meanings.column(name) : null;
    // Without its table, the name would mean another column of the select list.
    for (int i = 0; column != null && i < outputs.size(); i++) {
      if (name(i).equals(exprs.aliases.name(column)) && !column.equals(outputs.get(i).column)) {
        return exprs.aliases.column(column, true).text();
      }
    }
    Term term = output == null ? exprs.write(key) : output.value.get();
    return new CallWriter(exprs).key(term);
  }

  private String position(Query.Body body, Expr key) {
    if (key instanceof Expr.Literal(Long position, int _)) {
      return position.toString();
    }
    return switch (body) {
      case Query.SetOperation operation -> position(operation.left(), key);
      case Query.Nested nested -> position(nested.query().body(), key);
      case Query.Select select when key instanceof Expr.ColumnName name ->
          Integer.toString(
              1 + outputs(select).stream().map(Output::name).toList().indexOf(name.name()));
      default -> throw new Unwritable();
    };
  }

  private String groupKey(Expr key) {
    if (key instanceof Expr.Operation group) {
      String prefix =
          switch (group.operator()) {
            case "distinct" -> "DISTINCT ";
            case "rollup" -> "ROLLUP(";
            case "cube" -> "CUBE(";
            case "grouping sets" -> "GROUPING SETS (";
            case "row" -> "(";
            default -> null;
          };
      if (prefix != null) {
        Function<Expr, String> writer =
            group.operator().equals("grouping sets") ? this::groupingSet : this::groupKey;
        return prefix + list(group.operands(), writer) + (prefix.endsWith("(") ? ")" : "");
      }
    }
    Output output = output(key);
    return new CallWriter(exprs).key(output == null ? exprs.write(key) : output.value.get());
  }

  private String groupingSet(Expr set) {
    boolean listed =
        set instanceof Expr.Operation group
            && group.operator().matches("rollup|cube|grouping sets|row");
    return listed ? groupKey(set) : "(" + groupKey(set) + ")";
  }
}

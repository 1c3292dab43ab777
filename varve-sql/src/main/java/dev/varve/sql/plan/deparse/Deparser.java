package dev.varve.sql.plan.deparse;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Domain;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.Policy;
import dev.varve.sql.catalog.QueryText;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SqlText;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.Variables;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.plan.bind.Meanings;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Spelling;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.util.List;
import java.util.stream.Collectors;

/// Writes stored SQL in PostgreSQL's canonical form, with the names that find its objects along the
/// reader's search path.
///
/// The result is bound again as a check. A text that has no canonical form, or whose canonical form
/// does not bind, is returned as it was written, with only its names qualified.
///
/// @param schema the reader's view of the catalog
/// @param session decides the text of dates and times
/// @param pretty whether to leave out redundant parentheses
public record Deparser(
    Schema schema, FunctionRegistry functions, TypeContext session, boolean pretty)
    implements SqlText {
  /// A reader may see the definitions of objects in schemas that it cannot use.
  public Deparser {
    schema = schema.unchecked();
  }

  @Override
  public String name(String name) {
    return Spelling.name(name);
  }

  @Override
  public String operatorClass(String name) {
    return Conversions.member(schema, name);
  }

  @Override
  public String operator(String symbol, SqlType type) {
    return Conversions.qualified(schema, symbol, type.isArray() ? null : ExtensionKind.of(type));
  }

  @Override
  public String expression(String sql, List<Column> columns) {
    return expression(sql, columns, SqlType.NULL, false);
  }

  private String expression(String sql, List<Column> columns, SqlType target, boolean ofDomain) {
    try {
      Expr expr = Parser.parseExpression(sql);
      Binder binder = Binder.forExpressions(schema.forStoredText(), functions);
      ExprWriter writer = writer(sql, Meanings.of(binder, expr, columns));
      writer.aliases.ofDomain = ofDomain;
      String text = Layout.finish(writer.types.adopt(writer.write(expr), target).text());
      var _ = Binder.forExpressions(schema, functions).resolve(text, columns);
      return text;
    } catch (Unwritable | SqlException _) {
      return asWritten(sql, columns);
    }
  }

  @Override
  public String predicate(String sql, List<Column> columns) {
    return expression(sql, columns, SqlType.BOOLEAN, false);
  }

  @Override
  public String value(String sql, List<Column> columns, SqlType target) {
    return expression(sql, columns, target, false);
  }

  @Override
  public String check(String sql, Domain domain) {
    return expression(sql, domain.value(), SqlType.BOOLEAN, true);
  }

  private String asWritten(String sql, List<Column> columns) {
    try {
      return QueryText.of(
          schema, Binder.forExpressions(schema.forStoredText(), functions).resolve(sql, columns));
    } catch (SqlException _) {
      // It calls a function that the application has not registered.
      return sql;
    }
  }

  @Override
  public String view(Entry view) {
    StoredQuery stored = requireNonNull(view.query());
    List<String> names = view.definition().columns().stream().map(Column::name).toList();
    try {
      Query query = (Query) Parser.parse(stored.sql()).statement();
      ExprWriter writer = writer(stored.sql(), Meanings.of(binder(), query, stored));
      String text = Layout.finish(new QueryWriter(writer, names, true).write(query));
      var _ = binder().resolve(text);
      return text + ";";
    } catch (Unwritable | SqlException _) {
      return asWritten(stored, names) + ";";
    }
  }

  /// The view's columns may have other names than those of the query, so they become aliases.
  private String asWritten(StoredQuery stored, List<String> names) {
    String text;
    try {
      text = QueryText.of(schema, stored.exact() ? stored : binder().refine(stored));
      List<ResultColumn> own = binder().bind(Parser.parse(text).statement()).columns();
      if (own.stream().map(ResultColumn::name).toList().equals(names)) {
        return " " + text;
      }
    } catch (SqlException _) {
      return " " + QueryText.of(schema, stored);
    }
    String columns = names.stream().map(Spelling::name).collect(Collectors.joining(", "));
    return " SELECT %s\n   FROM (%s) query(%s)".formatted(columns, text, columns);
  }

  @Override
  public String statement(
      StoredQuery stored,
      String routine,
      List<String> names,
      List<SqlType> types,
      boolean expression) {
    Variables variables = new Variables.Listed(routine, names, types, null);
    try {
      if (Parser.parse(stored.sql()).statement() instanceof Query query) {
        ExprWriter writer =
            writer(stored.sql(), Meanings.of(binder().seeing(variables), query, stored));
        String text =
            Layout.finish(
                    expression
                        ? writer
                            .write(((Query.Select) query.body()).items().getFirst().expr())
                            .text()
                        : new QueryWriter(writer, List.of(), false).write(query))
                .strip();
        var _ = binder().seeing(variables).resolveStatement(expression ? "SELECT " + text : text);
        return text;
      }
    } catch (Unwritable | SqlException _) {
      // The text as it was written has the same meaning.
    }
    return QueryText.of(schema, stored).substring(expression ? "SELECT ".length() : 0);
  }

  @Override
  public String policy(StoredQuery stored) {
    try {
      Query query = (Query) Parser.parse(stored.sql()).statement();
      Query.Select select = (Query.Select) query.body();
      Query.Named from = (Query.Named) requireNonNull(select.from());
      ExprWriter writer = writer(stored.sql(), Meanings.of(binder(), query, stored));
      writer.aliases.enter();
      new FromWriter(writer).declare(from);
      String text = Layout.finish(writer.condition(requireNonNull(select.where())).text());
      Entry table = schema.entry(requireNonNull(stored.find(false, from.name())).id());
      var _ =
          binder()
              .resolve(
                  Policy.prefix(new Name(schema.namespace(table).name(), table.name(), 0)) + text);
      return text;
    } catch (Unwritable | SqlException _) {
      return Policy.text(schema, stored);
    }
  }

  private Binder binder() {
    return new Binder(schema, functions, List.of());
  }

  private ExprWriter writer(String sql, Meanings meanings) {
    return new ExprWriter(
        sql, meanings, functions, new Conversions(schema, session, new Layout(pretty)));
  }
}

package dev.varve.sql.syntax;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Parses `INSERT`, `UPDATE`, `DELETE` and `MERGE`.
record DmlParser(Tokens in, QueryParser queries) {
  private static final Statement.Returning NOTHING = new Statement.Returning(List.of(), null, null);

  /// Returns null if none of these statements is next.
  Statement.@Nullable Dml statement(List<Query.CommonTable> with) {
    if (in.accept("insert")) {
      return insert(with);
    }
    if (in.accept("update")) {
      return new Statement.Update(
          with,
          target(),
          assignments(),
          in.accept("from") ? queries.from() : null,
          where(),
          returning());
    }
    if (in.accept("delete")) {
      in.expect("from");
      return new Statement.Delete(
          with, target(), in.accept("using") ? queries.from() : null, where(), returning());
    }
    if (in.strict && in.at("merge") && !with.isEmpty() && with.getFirst().recursive()) {
      throw in.error(SqlState.SYNTAX_ERROR, "WITH RECURSIVE is not supported for MERGE statement");
    }
    return in.accept("merge") ? merge(with) : null;
  }

  private Query.Named target() {
    boolean only = queries.only();
    Name table = queries.relationName();
    return new Query.Named(table, queries.alias(table), List.of(), only);
  }

  private Statement.Dml insert(List<Query.CommonTable> with) {
    in.expect("into");
    Name table = in.tableName();
    Query.Named target = new Query.Named(table, in.accept("as") ? in.name() : table, List.of());
    List<List<Expr>> paths = new ArrayList<>();
    List<Name> columns =
        queries.atSubquery() || !in.at("(") ? List.of() : in.parenthesized(() -> column(paths));
    Statement.Overriding overriding = overriding();
    Query source =
        in.accept("default", "values")
            ? new Query(new Query.ValueRows(List.of(List.of()), table.position()))
            : queries.query();
    return new Statement.Insert(
        with,
        target,
        columns,
        paths.stream().allMatch(List::isEmpty) ? List.of() : paths,
        overriding,
        source,
        in.accept("on") ? onConflict() : null,
        returning());
  }

  private Statement.Overriding overriding() {
    if (!in.accept("overriding")) {
      return Statement.Overriding.NONE;
    }
    boolean user = in.accept("user");
    if (!user) {
      in.expect("system");
    }
    in.expect("value");
    return user ? Statement.Overriding.USER : Statement.Overriding.SYSTEM;
  }

  private Statement.OnConflict onConflict() {
    int at = in.position();
    in.expect("conflict");
    List<Ddl.IndexColumn> key =
        in.at("(") ? in.parenthesized(new IndexParser(in, queries)::part) : List.of();
    Expr keyCondition = key.isEmpty() ? null : queries.clause("where");
    Name constraint = key.isEmpty() && in.accept("on", "constraint") ? in.name() : null;
    in.expect("do");
    if (in.accept("nothing")) {
      return new Statement.OnConflict(key, keyCondition, constraint, List.of(), null, at);
    }
    if (in.strict && key.isEmpty() && constraint == null) {
      throw in.error(
          SqlState.SYNTAX_ERROR,
          "ON CONFLICT DO UPDATE requires inference specification or constraint name");
    }
    in.expect("update");
    return new Statement.OnConflict(
        key, keyCondition, constraint, assignments(), queries.clause("where"), at);
  }

  /// Parses the target of a value, and adds its subscripts and fields to `paths`.
  private Name column(List<List<Expr>> paths) {
    Name name = in.name();
    paths.add(queries.exprs.composites.steps());
    return name;
  }

  private Statement.Dml merge(List<Query.CommonTable> with) {
    in.expect("into");
    Query.Named target = target();
    in.expect("using");
    Query.From source = queries.joined();
    in.expect("on");
    Expr on = queries.exprs.expression();
    List<Statement.When> clauses = new ArrayList<>();
    do {
      int at = in.position();
      Statement.When clause = when(target);
      if (clauses.stream().anyMatch(c -> c.match() == clause.match() && c.condition() == null)) {
        throw new SqlException(
                SqlState.SYNTAX_ERROR,
                "this WHEN clause is unreachable after one without a condition")
            .at(at);
      }
      clauses.add(clause);
      in.chain();
    } while (in.at("when"));
    return new Statement.Merge(with, target, source, on, clauses, returning());
  }

  private Statement.When when(Query.Named target) {
    in.expect("when");
    boolean matched = !in.accept("not");
    in.expect("matched");
    Statement.Match match = Statement.Match.BOTH;
    if (!matched && in.accept("by", "source")) {
      match = Statement.Match.TARGET_ONLY;
    } else if (!matched) {
      in.accept("by", "target");
      match = Statement.Match.SOURCE_ONLY;
    }
    Expr condition = queries.clause("and");
    in.expect("then");
    return new Statement.When(
        match, condition, in.accept("do", "nothing") ? null : action(target, match));
  }

  private Statement.Dml action(Query.Named target, Statement.Match match) {
    if (match == Statement.Match.SOURCE_ONLY) {
      in.expect("insert");
      List<List<Expr>> paths = new ArrayList<>();
      List<Name> columns = in.at("(") ? in.parenthesized(() -> column(paths)) : List.of();
      Statement.Overriding overriding = overriding();
      int at = in.position();
      List<Expr> row = List.of();
      if (!in.accept("default", "values")) {
        in.expect("values");
        row = in.parenthesized(queries.exprs::expression);
      }
      return new Statement.Insert(
          List.of(),
          target,
          columns,
          paths.stream().allMatch(List::isEmpty) ? List.of() : paths,
          overriding,
          new Query(new Query.ValueRows(List.of(row), at)),
          null,
          NOTHING);
    }
    if (in.accept("delete")) {
      return new Statement.Delete(List.of(), target, null, null, NOTHING);
    }
    in.expect("update");
    return new Statement.Update(List.of(), target, assignments(), null, null, NOTHING);
  }

  private List<Statement.Assignment> assignments() {
    in.expect("set");
    List<Statement.Assignment> assignments = new ArrayList<>();
    do {
      boolean row = in.at("(");
      List<List<Expr>> paths = new ArrayList<>();
      List<Name> columns = row ? in.parenthesized(() -> column(paths)) : List.of(column(paths));
      in.expect("=");
      List<Expr> values = row ? rowOf(columns.size()) : List.of(queries.exprs.expression());
      if (values.size() != columns.size()) {
        throw in.expected("as many values as columns");
      }
      for (int i = 0; i < values.size(); i++) {
        assignments.add(new Statement.Assignment(columns.get(i), paths.get(i), values.get(i)));
      }
    } while (in.accept(","));
    return assignments;
  }

  private List<Expr> rowOf(int width) {
    int at = in.position();
    Expr source;
    if (in.accept("row") || !queries.atSubquery()) {
      List<Expr> values = in.parenthesized(queries.exprs::expression);
      if (values.stream().noneMatch(Expr.Star.class::isInstance)) {
        return values;
      }
      List<Query.Item> items = values.stream().map(value -> new Query.Item(value, null)).toList();
      source = new Expr.Subquery(new Query(new Query.Select(items, null)), at);
    } else {
      source = new Expr.Subquery(queries.parenthesized(), at);
    }
    return LongStream.range(0, width)
        .<Expr>mapToObj(
            i ->
                new Expr.Operation(
                    "column of",
                    List.of(source, new Expr.Literal(i, at), new Expr.Literal((long) width, at)),
                    at))
        .toList();
  }

  private Statement.Returning returning() {
    if (!in.accept("returning")) {
      return NOTHING;
    }
    Name oldAlias = null;
    Name newAlias = null;
    if (in.accept("with", "(")) {
      do {
        if (oldAlias == null && in.accept("old", "as")) {
          oldAlias = in.name();
        } else if (newAlias == null && in.accept("new", "as")) {
          newAlias = in.name();
        } else {
          throw in.expected("OLD AS or NEW AS, each at most once");
        }
      } while (in.accept(","));
      in.expect(")");
    }
    return new Statement.Returning(in.list(queries::item), oldAlias, newAlias);
  }

  private @Nullable Expr where() {
    if (!(in.at("where") && in.peek(1).is("current") && in.peek(2).is("of"))) {
      return queries.clause("where");
    }
    in.expect("where", "current", "of");
    Name cursor = in.name();
    return new Expr.CurrentOf(cursor.text(), cursor.position());
  }
}

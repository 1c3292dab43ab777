package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The names visible at one level of a query.
final class Scope {
  /// A column under a table alias. A hidden column is reachable only with the alias.
  ///
  /// @param schema set if the alias is the table's own name; see [Resolver#qualifier]
  /// @param scan set if the alias names a stored table, which has system columns
  /// @param presence a column that is null where an outer join has no row of the alias
  record Field(
      String table,
      String name,
      Var column,
      boolean hidden,
      @Nullable String schema,
      Rel.@Nullable Scan scan,
      @Nullable Var presence) {
    Field(String table, String name, Var column, boolean hidden, @Nullable String schema) {
      this(table, name, column, hidden, schema, null, null);
    }

    Field of(Rel.Scan table) {
      return new Field(this.table, name, column, hidden, schema, table, presence);
    }

    Field presentIf(Var marker) {
      return new Field(table, name, column, hidden, schema, scan, marker);
    }

    Field(String table, String name, Var column, boolean hidden) {
      this(table, name, column, hidden, null);
    }

    /// Creates the field for an alias that stands for a single value, as that of a function does.
    static Field whole(String table, Var column) {
      return new Field(table, "", column, true);
    }

    boolean isInStar() {
      return !name.isEmpty() && !column.isImplicit();
    }

    Field hide() {
      return new Field(table, name, column, true, schema, scan, presence);
    }

    /// Returns whether the schema that was written before the table, if any, fits.
    boolean isIn(@Nullable String written) {
      return written == null
          || written.equals(schema)
          || (schema != null
              && written.equals(Namespace.TEMPORARY)
              && schema.startsWith(written + "_"));
    }
  }

  final @Nullable Scope parent;
  final List<Field> fields;

  /// Whether `*` is allowed even if it stands for no column.
  boolean hasFrom;

  /// The readers of `WITH` queries. One that returns null leaves the name to the scopes around it.
  final Map<String, Supplier<@Nullable Relation>> commonTables = new HashMap<>();

  /// Where each column was last mentioned outside an aggregate, for grouping errors.
  final Map<Var, Integer> mentions = new HashMap<>();

  /// Collects aggregates; null while binding a clause that allows none.
  @Nullable Grouping grouping;

  /// Collects window functions; null while binding a clause that allows none.
  @Nullable Windows windows;

  @Nullable GapFilling gaps;

  /// Collects set-returning functions; null while binding a clause that allows none.
  @Nullable SetReturning sets;

  /// The column behind `merge_action()`, in the `RETURNING` list of a `MERGE`.
  @Nullable Var mergeAction;

  /// In the `RETURNING` list of an `INSERT`, the key of the row that was updated instead, if any.
  @Nullable Var replacedKey;

  /// In `RETURNING`, the key of the row that the statement has written.
  @Nullable Var writtenKey;

  Scope(@Nullable Scope parent, List<Field> fields) {
    this.parent = parent;
    this.fields = fields;
  }

  static Scope empty() {
    return new Scope(null, List.of());
  }

  static List<Field> fields(String table, Relation relation) {
    return fields(null, table, relation);
  }

  static List<Field> fields(@Nullable String schema, String table, Relation relation) {
    List<Field> fields = new ArrayList<>();
    for (int i = 0; i < relation.names().size(); i++) {
      fields.add(
          new Field(table, relation.names().get(i), relation.columns().get(i), false, schema));
    }
    return fields;
  }

  /// Returns this scope and those around it, innermost first.
  List<Scope> chain() {
    List<Scope> chain = new ArrayList<>();
    for (Scope scope = this; scope != null; scope = scope.parent) {
      chain.add(scope);
    }
    return chain;
  }

  Var resolve(Expr.ColumnName name) {
    for (Scope scope = this; scope != null; scope = scope.parent) {
      Field field = scope.find(name);
      if (field != null) {
        return scope.mention(field, name.position());
      }
      List<Field> named =
          name.table() == null ? List.of() : scope.fieldsOf(name.schema(), name.table());
      if (!named.isEmpty()) {
        throw unknownColumn(name, named);
      }
    }
    for (Scope scope = this; scope != null && name.table() == null; scope = scope.parent) {
      Field whole = scope.find(new Expr.ColumnName(name.name(), "", name.position()));
      if (whole != null) {
        return scope.mention(whole, name.position());
      }
    }
    throw name.table() == null
        ? unknownColumn(name, visible())
        : unknownTable(name.table(), name.position());
  }

  /// Returns whether a name means a column here or in an enclosing query.
  boolean has(Expr.ColumnName name) {
    return chain().stream().anyMatch(scope -> scope.find(name) != null);
  }

  Var mergeAction() {
    for (Scope scope : chain()) {
      if (scope.mergeAction != null) {
        return scope.mergeAction;
      }
    }
    throw new SqlException(
        SqlState.SYNTAX_ERROR, "merge_action() is allowed only in the RETURNING list of MERGE");
  }

  Var mention(Field field, int position) {
    field.column.markUsed();
    if (grouping != null) {
      mentions.put(field.column, position);
    }
    return field.column;
  }

  /// Looks a name up at this level only.
  @Nullable Field find(Expr.ColumnName name) {
    Field found = null;
    for (Field field : name.schema() == null ? fields : fieldsOf(name.schema(), name.table())) {
      if (field.name.equals(name.name())
          && (name.table() == null ? !field.hidden : field.table.equals(name.table()))) {
        if (found != null) {
          throw new SqlException(
                  SqlState.AMBIGUOUS_COLUMN,
                  "column reference "
                      + Names.quote(field.name)
                      + " is ambiguous; prefix it with its table")
              .at(name.position());
        }
        found = field;
      }
    }
    return found;
  }

  /// Returns the fields of `*` or `table.*`.
  List<Field> expand(Expr.Star star) {
    String table = star.table();
    int position = star.position();
    for (Scope scope = this; scope != null; scope = table == null ? null : scope.parent) {
      List<Field> found = table == null ? scope.fields : scope.fieldsOf(star.schema(), table);
      if (!found.isEmpty()) {
        return found.stream().filter(f -> (table != null || !f.hidden) && f.isInStar()).toList();
      }
    }
    if (table == null && hasFrom) {
      return List.of();
    }
    throw table == null
        ? new SqlException(SqlState.SYNTAX_ERROR, "SELECT * needs a FROM clause").at(position)
        : unknownTable(table, position);
  }

  private List<Field> fieldsOf(@Nullable String schema, @Nullable String table) {
    List<Field> named = fields.stream().filter(f -> f.table.equals(table)).toList();
    List<Field> exact = named.stream().filter(f -> f.isIn(schema)).toList();
    return exact.isEmpty() ? named.stream().filter(f -> "".equals(f.schema)).toList() : exact;
  }

  private List<Field> visible() {
    return chain().stream().flatMap(scope -> scope.fields.stream()).toList();
  }

  private SqlException unknownTable(String table, int position) {
    return new SqlException(
            SqlState.UNDEFINED_TABLE,
            "missing FROM-clause entry for table "
                + Names.quote(table)
                + Names.suggest(
                    table, visible().stream().map(Field::table).filter(t -> !t.isEmpty()).toList()))
        .at(position);
  }

  private static SqlException unknownColumn(Expr.ColumnName name, List<Field> candidates) {
    return new SqlException(
            SqlState.UNDEFINED_COLUMN,
            "column "
                + (name.table() == null
                    ? Names.quote(name.name())
                    : name.table() + "." + name.name())
                + " does not exist"
                + Names.suggest(name.name(), candidates.stream().map(Field::name).toList()))
        .at(name.position());
  }
}

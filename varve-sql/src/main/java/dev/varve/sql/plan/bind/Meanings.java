package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.SqlType;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The binder's results for the nodes of one syntax tree, for writing the tree as text again.
public final class Meanings {
  /// A column under the alias of its `FROM` entry, which is empty for a column of `USING`.
  public record Source(String table, String name, Var column) {}

  private final IdentityHashMap<Expr, Scalar> values = new IdentityHashMap<>();
  private final IdentityHashMap<Expr, Scope> scopes = new IdentityHashMap<>();
  private final IdentityHashMap<Query.From, List<Scope.Field>> entries = new IdentityHashMap<>();
  private final IdentityHashMap<Query.Body, Relation> results = new IdentityHashMap<>();
  private final IdentityHashMap<Query.Select, Scope> blocks = new IdentityHashMap<>();
  private final Map<Integer, StoredQuery.Binding> bindings = new HashMap<>();

  private final Set<Integer> keyedTables = new TreeSet<>();

  private Meanings() {}

  /// Binds an expression over the given columns.
  public static Meanings of(Binder binder, Expr expr, List<Column> columns) {
    return record(
        binder,
        () -> binder.bind(expr, columns.stream().map(c -> new Var(c.name(), c.type())).toList()));
  }

  /// Binds the tree of a stored query.
  public static Meanings of(Binder binder, Query query, StoredQuery stored) {
    return record(
        binder,
        () -> binder.resolver.inside(stored, () -> binder.queries().bind(query, Scope.empty())));
  }

  private static Meanings record(Binder binder, Supplier<?> binding) {
    Meanings meanings = new Meanings();
    binder.meanings = meanings;
    binder.resolver.startRecording();
    var _ = binding.get();
    for (StoredQuery.Binding each : binder.resolver.bindings()) {
      each.mentions().forEach(mention -> meanings.bindings.put(mention.position(), each));
    }
    return meanings;
  }

  void note(Expr expr, Scope scope, Scalar value) {
    values.put(expr, value);
    scopes.put(expr, scope);
  }

  void note(Query.From from, List<Scope.Field> fields) {
    entries.put(from, fields);
  }

  void note(Query.Body body, Relation result) {
    results.put(body, result);
  }

  void note(Query.Select select, Scope scope) {
    blocks.put(select, scope);
  }

  /// Returns an expression's value, or null if the binder read it as part of another.
  public @Nullable Scalar value(Expr expr) {
    return values.get(expr);
  }

  /// Returns the ids of the tables whose other columns `GROUP BY` allows because it has their
  /// primary key.
  public Set<Integer> keyedTables() {
    return keyedTables;
  }

  /// Returns the binding of the name of a table, type or function at an offset, or null.
  public StoredQuery.@Nullable Binding binding(int position) {
    return bindings.get(position);
  }

  /// Returns the column that a name means, or null if it means none.
  public @Nullable Source column(Expr.ColumnName name) {
    Scope innermost = scopes.get(name);
    for (Scope scope : innermost == null ? List.<Scope>of() : innermost.chain()) {
      Scope.Field field = scope.find(name);
      if (field != null) {
        return source(field);
      }
    }
    return null;
  }

  /// Returns the columns that an entry of `FROM` makes visible.
  public List<Source> columns(Query.From from) {
    return entries.getOrDefault(from, List.of()).stream()
        .filter(field -> !field.name().isEmpty())
        .map(Meanings::source)
        .toList();
  }

  /// Returns the columns for which a star in a select list stands.
  public List<Source> expand(Query.Select select, Expr.Star star) {
    return requireNonNull(blocks.get(select)).expand(star).stream().map(Meanings::source).toList();
  }

  /// Returns the types of a query's columns.
  public List<SqlType> types(Query.Body body) {
    Relation result = results.get(body);
    if (result != null) {
      return result.columns().stream().map(Var::type).toList();
    }
    // The parts of a recursive query are bound separately.
    return switch (body) {
      case Query.SetOperation union -> types(union.right());
      case Query.Nested nested -> types(nested.query().body());
      default -> List.of();
    };
  }

  /// Returns the name of a column of a select list that has no alias.
  public static String nameOf(Expr expr) {
    return SelectList.nameOf(expr);
  }

  private static Source source(Scope.Field field) {
    return new Source(field.table(), field.name(), field.column());
  }
}

package dev.varve.sql.upgrade;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Domain;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.InstalledExtension;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Policy;
import dev.varve.sql.catalog.QueryText;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SearchPath;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.View;
import dev.varve.sql.ddl.RoutineTexts;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Applies [ExplicitText] to all the SQL in a catalog that was bound when it was stored: views,
/// policies, checks, defaults, generated columns, indexes, partition keys, conditions of triggers
/// and the bodies of routines in standard SQL. It changes no row.
final class ExplicitDefinitions {
  private final FunctionRegistry functions;
  private final Set<Integer> visited = new HashSet<>();
  private final List<Entry> changed = new ArrayList<>();
  private Catalog catalog;

  private ExplicitDefinitions(Catalog catalog, FunctionRegistry functions) {
    this.catalog = catalog;
    this.functions = functions;
  }

  /// Returns the entries that need other texts, with those.
  static List<Entry> of(Catalog catalog, FunctionRegistry functions) {
    ExplicitDefinitions all = new ExplicitDefinitions(catalog, functions);
    List.copyOf(catalog.entries()).forEach(entry -> all.visit(entry.id()));
    return all.changed;
  }

  /// A view is bound after those that it reads, whose types it must see as they were.
  private void visit(int id) {
    Entry entry = catalog.find(id);
    if (entry == null || entry.namespace() == Namespace.ROOT || !visited.add(id)) {
      return;
    }
    entry.dependencies().forEach(dependency -> visit(dependency.on()));
    Entry rewritten =
        new Rewrite(new Schema(catalog, SearchPath.PUBLIC).homeOf(entry.definition())).of(entry);
    if (!rewritten.equals(entry)) {
      catalog = catalog.with(id, rewritten);
      changed.add(rewritten);
    }
  }

  /// The texts of one entry.
  private final class Rewrite {
    private final Schema schema;
    private final List<StoredQuery> references = new ArrayList<>();
    private final Set<String> replaced = new HashSet<>();

    Rewrite(Schema schema) {
      this.schema = schema;
    }

    Entry of(Entry entry) {
      references.addAll(entry.references());
      Entry result = entry.with(definition(entry.definition()));
      if (entry.query() != null && !(entry.definition() instanceof View)) {
        result = result.withSource(withFormerRows(query(entry.query())));
      }
      references.removeIf(each -> replaced.contains(each.sql()));
      return result.withReferences(references.stream().distinct().toList());
    }

    private Definition definition(Definition definition) {
      return switch (definition) {
        case View view ->
            view.withQuery(withFormerRows(query(view.query())))
                .withColumns(columns(view.columns()));
        case Policy policy ->
            policy.with(
                policy.using() == null ? null : query(policy.using()),
                policy.check() == null ? null : query(policy.check()));
        case Domain domain ->
            domain
                .withDefault(optional(domain.defaultSql(), List.of(), domain.base()))
                .withConstraints(domain.notNull(), checks(domain.checks(), domain.value()));
        case Table table ->
            table.withTexts(
                columns(table.columns()),
                checks(table.checks(), table.columns()),
                sql -> expression(sql, table.columns(), null));
        case Routine routine when isRetentionPolicy(routine) -> withUnit(routine);
        default -> RoutineTexts.replace(schema, definition, this::routineText);
      };
    }

    private boolean isRetentionPolicy(Routine routine) {
      return routine.name().equals("add_retention_policy")
          && InstalledExtension.owning(schema, routine.id()) != null;
    }

    /// The body that an earlier release installed gives the TTL no unit.
    private Routine withUnit(Routine routine) {
      return routine.body() instanceof Routine.Source(String language, String text)
          ? routine.with(
              new Routine.Source(
                  language,
                  text.replace("coalesce(seconds, 0));", "coalesce(seconds, 0) || ' seconds');")))
          : routine;
    }

    private List<Column> columns(List<Column> columns) {
      List<Column> result = new ArrayList<>();
      for (Column column : columns) {
        result.add(
            column.generatedSql() != null
                ? column.withGeneration(
                    column.generation(), optional(column.generatedSql(), columns, column.type()))
                : column.defaultSql() == null || column.sequenceId() != 0
                    ? column
                    : column.withDefault(optional(column.defaultSql(), List.of(), column.type())));
      }
      return result;
    }

    private List<Check> checks(List<Check> checks, List<Column> columns) {
      return checks.stream()
          .map(each ->
              new Check(each.name(), expression(each.sql(), columns, null), each.validity()))
          .toList();
    }

    private @Nullable String optional(@Nullable String sql, List<Column> columns, SqlType target) {
      return sql == null ? null : expression(sql, columns, target);
    }

    private String expression(String sql, List<Column> columns, @Nullable SqlType target) {
      ExplicitText.Use use =
          new ExplicitText.Use(
              () -> Binder.forExpressions(schema.forStoredText(), functions),
              (binder, text) -> binder.resolve(text, columns),
              true,
              target,
              true);
      try {
        String explicit = ExplicitText.of(sql, use);
        if (!explicit.equals(sql) && references.stream().anyMatch(each -> each.sql().equals(sql))) {
          references.add(use.binder().get().resolve(explicit, columns));
          replaced.add(sql);
        }
        return explicit;
      } catch (SqlException _) {
        return sql; // It needs a missing plugin, and then fails when it is used.
      }
    }

    private Binder binder() {
      return new Binder(schema, functions, List.of());
    }

    private StoredQuery query(StoredQuery query) {
      ExplicitText.Use use =
          new ExplicitText.Use(
              this::binder,
              (binder, text) -> binder.refine(new StoredQuery(text, query.bindings(), false)),
              false,
              null,
              false);
      String explicit = ExplicitText.of(query.sql(), use);
      return explicit.equals(query.sql())
          ? query
          : bound(
              new StoredQuery(explicit, query.bindings(), false), each -> binder().refine(each));
    }

    /// A whole row had only the columns that its table had when the query was stored. The upgrade
    /// must not reveal those that were added since.
    private StoredQuery withFormerRows(StoredQuery query) {
      return bound(
          query,
          _ -> {
            Binder trial = binder();
            var _ = trial.refine(query);
            return trial.reshapedRows.isEmpty()
                ? query
                : binder().resolve(QueryText.of(schema, query, trial.reshapedRows));
          });
    }

    private StoredQuery routineText(RoutineTexts.Text text) {
      ExplicitText.Use use =
          new ExplicitText.Use(this::binder, text::resolve, text.isDefault(), null, false);
      String explicit = ExplicitText.of(text.query().sql(), use);
      return explicit.equals(text.query().sql())
          ? text.query()
          : bound(
              new StoredQuery(explicit, text.query().bindings(), false),
              each -> text.resolve(binder(), each.sql()));
    }

    /// Finds the new offsets of a text's names. They are only needed to rename what it names.
    private static StoredQuery bound(StoredQuery text, UnaryOperator<StoredQuery> bind) {
      try {
        return bind.apply(text);
      } catch (SqlException _) {
        return text;
      }
    }
  }
}

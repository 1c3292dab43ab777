package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Domain;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.View;
import dev.varve.sql.exec.RowExpression;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.plan.typing.SessionLiterals;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps the names in defaults, checks, generated columns and indexes pointing at the same entries.
///
/// Such text is always compiled with `public` as its search path, so any other name is stored with
/// its schema. The entry records where its texts name other entries, and renaming one of those
/// rewrites the text.
final class StoredExpressions {
  /// An expression of a table or domain.
  ///
  /// @param target the type of a default's column; null for other expressions
  record Text(String sql, List<Column> columns, @Nullable SqlType target) {
    Text with(String other) {
      return new Text(other, columns, target);
    }

    /// Tells equal defaults of different types apart.
    String key() {
      return target + " " + sql;
    }

    void check(DdlContext ddl) {
      check(ddl, ddl.schema());
    }

    /// Throws if the text does not compile, or is a constant that its column cannot take.
    void check(DdlContext ddl, Schema schema) {
      RowExpression value = RowExpression.compile(schema, sql, columns, ddl.functions());
      if (target != null
          && target.kind() == SqlType.Kind.OTHER
          && (value.isConstant() || value.isImmutable())) {
        Casts.assign(
            value.evaluate(ddl.statement(), new Object[0]), target.base(), ddl.statement());
      }
    }
  }

  private StoredExpressions() {}

  static List<Text> of(Definition definition) {
    List<Text> texts = new ArrayList<>();
    List<Column> columns = definition instanceof Domain d ? d.value() : definition.columns();
    if (definition instanceof Domain domain) {
      domain.checks().forEach(check -> texts.add(new Text(check.sql(), columns, null)));
      if (domain.defaultSql() != null) {
        texts.add(new Text(domain.defaultSql(), List.of(), domain.base()));
      }
    } else if (definition instanceof View) {
      for (Column column : columns) {
        if (column.defaultSql() != null) {
          texts.add(new Text(column.defaultSql(), List.of(), column.type()));
        }
      }
    } else if (definition instanceof Table table) {
      for (Column column : columns) {
        if (column.defaultSql() != null) {
          texts.add(new Text(column.defaultSql(), List.of(), column.type()));
        } else if (column.generatedSql() != null) {
          texts.add(new Text(column.generatedSql(), columns, null));
        }
      }
      table.checks().forEach(check -> texts.add(new Text(check.sql(), columns, null)));
      if (table.partitionKey() != null) {
        table.partitionKey().expressions().forEach(sql -> texts.add(new Text(sql, columns, null)));
      }
      table.indexes().stream()
          .flatMap(index -> index.shape().texts().stream())
          .forEach(sql -> texts.add(new Text(sql, columns, null)));
    }
    return texts;
  }

  /// Returns an entry's definition with other texts.
  static Definition replace(DdlContext ddl, Entry entry, Function<Text, String> change) {
    if (entry.definition() instanceof Domain domain) {
      String sql = domain.defaultSql();
      return domain
          .withDefault(sql == null ? null : change.apply(new Text(sql, List.of(), domain.base())))
          .withConstraints(
              domain.notNull(),
              domain.checks().stream()
                  .map(
                      c ->
                          new Check(
                              c.name(),
                              change.apply(new Text(c.sql(), domain.value(), null)),
                              c.validity()))
                  .toList());
    }
    UnaryOperator<Column> defaults =
        c ->
            c.defaultSql() == null
                ? c
                : c.withDefault(change.apply(new Text(c.defaultSql(), List.of(), c.type())));
    if (entry.definition() instanceof View view) {
      return view.withColumns(view.columns().stream().map(defaults).toList());
    }
    if (!(entry.definition() instanceof Table table)) {
      return entry.definition();
    }
    TableDraft draft = new TableDraft(ddl, ddl.editor().lock(table));
    draft.replaceExpressions(sql -> change.apply(new Text(sql, table.columns(), null)));
    draft.columns.replaceAll(defaults);
    return draft.build();
  }

  /// Returns the stored text of an expression whose names follow the session's search path.
  static String qualify(DdlContext ddl, String sql, List<Column> columns) {
    String pinned = pin(ddl, ddl.schema(), sql, columns);
    return rewritten(ddl.schema(), bind(ddl, ddl.schema(), pinned, columns));
  }

  /// Rewrites an expression's literals so that every session reads them as this one does.
  static String pin(DdlContext ddl, Schema schema, String sql, List<Column> columns) {
    SessionLiterals literals = new SessionLiterals(ddl.statement());
    Binder.forExpressions(schema, ddl.functions()).reading(literals).resolve(sql, columns);
    return literals.rewrite(sql);
  }

  private static StoredQuery bind(DdlContext ddl, Schema schema, String sql, List<Column> columns) {
    return Binder.forExpressions(schema, ddl.functions()).resolve(sql, columns);
  }

  private static String rewritten(Schema schema, StoredQuery expression) {
    Map<Integer, String> names = new HashMap<>();
    for (StoredQuery.Binding binding : expression.bindings()) {
      String name = schema.storedName(schema.entry(binding.id()));
      binding.mentions().forEach(mention -> names.put(mention.position(), name));
    }
    return Identifiers.replace(expression.sql(), names);
  }

  /// Returns an entry with the references of its present texts. Only new texts are compiled.
  static Entry withReferences(DdlContext ddl, Schema schema, @Nullable Entry old, Entry entry) {
    Set<String> known =
        old == null
            ? Set.of()
            : of(old.definition()).stream().map(Text::sql).collect(Collectors.toSet());
    Map<String, StoredQuery> references = new LinkedHashMap<>();
    for (Text text : of(entry.definition())) {
      if (known.contains(text.sql())) {
        entry.references().stream()
            .filter(each -> each.sql().equals(text.sql()))
            .forEach(each -> references.put(text.sql(), each));
      } else {
        references.put(text.sql(), bind(ddl, schema.forStoredText(), text.sql(), text.columns()));
      }
    }
    references.values().removeIf(each -> each.bindings().isEmpty());
    return entry.withReferences(List.copyOf(references.values()));
  }

  /// Returns whether one of an entry's texts names any of the given entries.
  static boolean names(Entry entry, @Nullable String sql, Set<Integer> ids) {
    return entry.references().stream()
        .filter(each -> each.sql().equals(sql))
        .flatMap(each -> each.bindings().stream())
        .anyMatch(binding -> ids.contains(binding.id()));
  }

  /// Throws if a routine's new name changes what a stored text calls. Unlike a view, such a text
  /// chooses among the overloads whenever it is compiled.
  static void requireSameCalls(DdlContext ddl, Schema before, String routine) {
    Schema schema = ddl.schema().forStoredText();
    if (schema.catalog().routines(routine).size() < 2 && !ddl.functions().contains(routine)) {
      return;
    }
    String word = routine.replace("\"", "\"\"").toLowerCase(Locale.ROOT);
    for (Entry entry : schema.entries()) {
      List<Text> texts = of(entry.definition());
      if (texts.stream().anyMatch(text -> text.sql().toLowerCase(Locale.ROOT).contains(word))
          && !callsTheSame(ddl, schema, before.entry(entry.id()), texts)) {
        throw new SqlException(
                SqlState.AMBIGUOUS_FUNCTION,
                "function "
                    + Names.quote(routine)
                    + " would change what an expression of "
                    + ddl.describe(entry)
                    + " calls")
            .withHint("Choose another name, or first cast the arguments in that expression.");
      }
    }
  }

  /// Like [#requireSameCalls], for a new operator or cast.
  static void requireUnaffected(DdlContext ddl, Entry added) {
    Schema schema = ddl.schema().forStoredText();
    for (Entry entry : schema.entries()) {
      for (Text text : of(entry.definition())) {
        if (bind(ddl, schema, text.sql(), text.columns()).bindings().stream()
            .anyMatch(each -> each.id() == added.id())) {
          throw new SqlException(
              SqlState.AMBIGUOUS_FUNCTION,
              ddl.describe(added)
                  + " would change the meaning of an expression of "
                  + ddl.describe(entry));
        }
      }
    }
  }

  private static boolean callsTheSame(DdlContext ddl, Schema schema, Entry old, List<Text> texts) {
    Map<String, StoredQuery> bound = new HashMap<>();
    try {
      texts.forEach(text -> bound.put(text.sql(), bind(ddl, schema, text.sql(), text.columns())));
    } catch (SqlException _) {
      return false;
    }
    return routines(bound.values().stream()).equals(routines(old.references().stream()));
  }

  /// Returns each routine's id with the number of its calls.
  private static Map<Integer, Integer> routines(Stream<StoredQuery> expressions) {
    return expressions
        .flatMap(each -> each.bindings().stream())
        .filter(StoredQuery.Binding::isRoutine)
        .collect(
            Collectors.toMap(
                StoredQuery.Binding::id, each -> each.mentions().size(), Integer::sum));
  }

  /// Rewrites the texts that name an entry, or a schema's members, after it got another name.
  static void followRename(DdlContext ddl, Entry renamed) {
    Set<Integer> users = new TreeSet<>(List.of(renamed.id()));
    users.addAll(ddl.schema().catalog().dependents(renamed.id()).keySet());
    if (renamed.kind() == EntryKind.SCHEMA) {
      List.copyOf(users)
          .forEach(id -> users.addAll(ddl.schema().catalog().dependents(id).keySet()));
    }
    for (int id : users) {
      Entry entry = ddl.schema().entry(id);
      Map<String, String> texts = new HashMap<>();
      entry.references().forEach(each -> texts.put(each.sql(), rewritten(ddl.schema(), each)));
      if (texts.entrySet().stream().anyMatch(text -> !text.getKey().equals(text.getValue()))) {
        Entry changed =
            entry.with(replace(ddl, entry, text -> texts.getOrDefault(text.sql(), text.sql())));
        Schema schema = ddl.schema();
        ddl.editor().set(schema.with(withReferences(ddl, schema, null, changed)));
      }
    }
  }
}

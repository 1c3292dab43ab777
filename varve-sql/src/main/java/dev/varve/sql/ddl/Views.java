package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.at;
import static dev.varve.sql.ddl.DdlContext.error;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.View;
import dev.varve.sql.exec.Program;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.plan.typing.SessionLiterals;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.CatalogCommand.Persistence;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Creates and alters views.
record Views(DdlContext ddl) {
  void create(Ddl.CreateView create) {
    Name name = create.name();

    Program plan = at(create.query().position(), () -> ddl.prepareView(create.query().text()));
    StoredQuery query = resolve(create.query());
    int namespace = home(name, query);
    if (create.ifNotExists() && ddl.isTaken(namespace, name.text())) {
      ddl.skipExisting(SqlState.DUPLICATE_TABLE, "relation", name);
      return;
    }
    List<Column> columns = columns(name, create.columns(), plan.columns());
    Entry old = create.orReplace() ? ddl.occupant(namespace, name.text()) : null;
    if (old == null) {
      String text = ddl.newName(namespace, name);
      View view = new View(ddl.editor().newId(), text, columns, query, false, false);
      ddl.add(namespace, withOptions(view, name, create.options()));
      return;
    }
    DdlContext.requireKind(old, name, EntryKind.VIEW);
    Privileges.requireOwner(ddl.statement(), old);
    if (plan.views().contains(old.id())) {
      throw error(SqlState.INVALID_RECURSION, "view", name, "cannot refer to itself");
    }
    List<Column> before = old.definition().columns();
    if (ddl.schema().isStrict()) {
      requireExtension(before, columns);
    }
    View view =
        withOptions(
            new View(old.id(), old.name(), withSlotsOf(before, columns), query, false, false),
            name,
            create.options());
    new Dependents(ddl).refine(old.id());
    new Dependents(ddl).requireCompatible(old, view.columns());
    put(view);
  }

  /// PostgreSQL can only add columns at the end of a view.
  private static void requireExtension(List<Column> before, List<Column> after) {
    if (after.size() < before.size()) {
      throw new SqlException(SqlState.INVALID_TABLE_DEFINITION, "cannot drop columns from view");
    }
    for (int i = 0; i < before.size(); i++) {
      Column old = before.get(i);
      Column now = after.get(i);
      String subject = " of view column " + Names.quote(old.name());
      // Some expressions of `varchar` are `text` in Varve.
      boolean same =
          old.type().equals(now.type())
              || (old.type().kind() == SqlType.Kind.TEXT
                  && now.type().kind() == SqlType.Kind.TEXT
                  && old.type().precision() == now.type().precision());
      if (!old.name().equals(now.name()) || !same) {
        throw new SqlException(
            SqlState.INVALID_TABLE_DEFINITION,
            old.name().equals(now.name())
                ? "cannot change data type" + subject + " from " + old.type() + " to " + now.type()
                : "cannot change name" + subject + " to " + Names.quote(now.name()));
      }
    }
  }

  /// A view of a temporary object is temporary itself.
  private int home(Name name, StoredQuery query) {
    if (ddl.persistence().isTemporary() || !readsTemporary(query)) {
      return ddl.home(name);
    }
    ddl.statement()
        .notice(Notice.of("view " + Names.quote(name.text()) + " will be a temporary view"));
    return ddl.creating(Persistence.TEMPORARY).home(name);
  }

  boolean readsTemporary(StoredQuery query) {
    Schema schema = ddl.schema();
    return query.dependencies().stream().anyMatch(d -> schema.isTemporary(schema.entry(d.on())));
  }

  /// Records what the names in a query mean now.
  StoredQuery resolve(Ddl.Source query) {
    String sql = ddl.functions().withPluginNotes(query.text());
    SessionLiterals literals = new SessionLiterals(ddl.statement());
    StoredQuery written =
        at(
            query.position(),
            () ->
                new Binder(ddl.schema(), ddl.functions(), List.of())
                    .within(ddl.statement())
                    .reading(literals)
                    .resolve(sql));
    String neutral = literals.rewrite(sql);
    return neutral.equals(sql)
        ? written
        : new Binder(ddl.schema(), ddl.functions(), List.of())
            .within(ddl.statement())
            .resolve(neutral);
  }

  /// Finds out which columns an inexact view uses. If it calls a function that is not registered
  /// now, all columns keep counting as used.
  void makeExact(Entry entry) {
    if (entry.definition() instanceof View view && !view.query().exact()) {
      StoredQuery query;
      try {
        query = new Binder(ddl.schema(), ddl.functions(), List.of()).refine(view.query());
      } catch (SqlException _) {
        return;
      }
      put(view.withQuery(query));
    }
  }

  /// Names a query's result columns.
  static List<Column> columns(Name relation, List<Name> given, List<ResultColumn> result) {
    if (given.size() > result.size()) {
      throw error(
          SqlState.SYNTAX_ERROR, "relation", relation, "names more columns than its query returns");
    }
    List<Column> columns = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (ResultColumn column : result) {
      int i = columns.size();
      String name = i < given.size() ? given.get(i).text() : column.name();
      if (!names.add(name)) {
        throw error(
            SqlState.DUPLICATE_COLUMN, "relation", relation, "has two columns with the same name");
      }
      columns.add(
          new Column(name, column.type().equals(SqlType.NULL) ? SqlType.TEXT : column.type(), i));
    }
    return columns;
  }

  /// Other views know a column by its slot, which therefore follows the name.
  private static List<Column> withSlotsOf(List<Column> old, List<Column> columns) {
    int next = old.stream().mapToInt(Column::slot).max().orElse(-1) + 1;
    List<Column> result = new ArrayList<>();
    for (Column column : columns) {
      Column same = old.stream().filter(c -> c.name().equals(column.name())).findAny().orElse(null);
      result.add(
          new Column(column.name(), column.type(), same != null ? same.slot() : next++)
              .withDefault(
                  same != null && same.type().equals(column.type()) ? same.defaultSql() : null));
    }
    return result;
  }

  /// An unchanged view keeps its instance, by which [Privileges] recognizes it in a later schema.
  private void put(View view) {
    if (!view.equals(ddl.schema().entry(view.id()).definition())) {
      ddl.put(ddl.schema().entry(view.id()).with(view));
    }
  }

  void alter(Name name, int id, Ddl.Change change) {
    Entry entry = ddl.schema().entry(id);
    View view = (View) entry.definition();
    switch (change) {
      case Ddl.SetOptions set -> put(withOptions(view, name, set.options()));
      case Ddl.RenameTo rename -> put(view.withName(ddl.newName(entry.namespace(), rename.name())));
      case Ddl.RenameColumn rename -> put(view.withColumns(renamed(view.columns(), rename)));
      case Ddl.SetDefault set -> setDefault(view, set);
      default -> throw error(SqlState.WRONG_OBJECT_TYPE, "view", name, "is not a table");
    }
  }

  private void setDefault(View view, Ddl.SetDefault set) {
    List<Column> columns = new ArrayList<>(view.columns());
    int position = columns.stream().map(Column::name).toList().indexOf(set.column().text());
    if (position < 0) {
      throw error(SqlState.UNDEFINED_COLUMN, "column", set.column(), "does not exist");
    }
    Column column = columns.get(position);
    Ddl.Source value = set.value();
    boolean none = value == null || value.text().equalsIgnoreCase("null");
    columns.set(
        position,
        column.withDefault(none ? null : ddl.storedDefault(requireNonNull(value), column.type())));
    if (!none) {
      var _ = ColumnDefinitions.checkDefault(ddl, columns.get(position));
    }
    put(view.withColumns(columns));
  }

  static List<Column> renamed(List<Column> columns, Ddl.RenameColumn rename) {
    List<String> names = columns.stream().map(Column::name).toList();
    if (!names.contains(rename.column().text())) {
      throw error(SqlState.UNDEFINED_COLUMN, "column", rename.column(), "does not exist");
    }
    if (names.contains(rename.to().text())) {
      throw error(SqlState.DUPLICATE_COLUMN, "column", rename.to(), "already exists");
    }
    return columns.stream()
        .map(c -> c.name().equals(rename.column().text()) ? c.withName(rename.to().text()) : c)
        .toList();
  }

  private static View withOptions(View view, Name at, Map<String, String> options) {
    boolean barrier = view.securityBarrier();
    boolean invoker = view.securityInvoker();
    View.CheckOption check = view.checkOption();
    for (Map.Entry<String, String> option : options.entrySet()) {
      Name name = new Name(option.getKey(), at.position());
      switch (name.text()) {
        case "security_barrier" -> barrier = isOn(name, option.getValue());
        case "security_invoker" -> invoker = isOn(name, option.getValue());
        case "check_option" -> check = checkOption(name, option.getValue());
        default ->
            throw error(
                SqlState.INVALID_PARAMETER_VALUE,
                "view option",
                name,
                "does not exist; use security_barrier, security_invoker or check_option");
      }
    }
    return view.withOptions(barrier, invoker, check);
  }

  /// `RESET` passes `false`.
  private static View.CheckOption checkOption(Name option, String value) {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "false" -> View.CheckOption.NONE;
      case "local" -> View.CheckOption.LOCAL;
      case "cascaded" -> View.CheckOption.CASCADED;
      default ->
          throw error(
              SqlState.INVALID_PARAMETER_VALUE, "view option", option, "must be local or cascaded");
    };
  }

  private static boolean isOn(Name option, String value) {
    boolean on = value.matches("(?i)t|tr|tru|true|y|ye|yes|on|1");
    if (!on && !value.matches("(?i)f|fa|fal|fals|false|n|no|of|off|0")) {
      throw error(SqlState.INVALID_PARAMETER_VALUE, "view option", option, "must be true or false");
    }
    return on;
  }
}

package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Dependency;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.RowSecurity;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.catalog.View;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.exec.Program;
import dev.varve.sql.plan.Use;
import dev.varve.sql.plan.Write;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks that the caller may run a statement. A view reads its tables with its owner's privileges.
///
/// Names are resolved in the statement's schema, but grants and owners come from the latest one, so
/// `GRANT` and `REVOKE` reach a transaction with an older snapshot. [Schema] checks `USAGE` on
/// schemas as it resolves a name.
public final class Privileges {

  private final Schema schema;
  private final Schema latest;
  private final Rights rights;
  private final String user;

  private Privileges(StatementContext context) {
    this(context, context.caller().user());
  }

  private Privileges(StatementContext context, String user) {
    schema = context.schema();
    latest = context.latestSchema();
    rights = new Rights(latest.catalog(), context.caller());
    this.user = user;
  }

  /// Checks a query, DML or `EXPLAIN`.
  public static void check(StatementContext context, Prepared prepared) {
    Program plan = prepared.program();
    if (!prepared.isAuthorized()) {
      checkQuery(context, plan);
      if (!context.caller().isAdministrator()) {
        requireExecute(context, plan.routines());
      }
      prepared.authorize();
    }
    if (plan.writes()) {
      context.writes().assigns(plan.assignedColumns());
    }
  }

  /// Checks the relations that a plan reads and changes.
  static void checkQuery(StatementContext context, Program plan) {
    if (context.caller().isAdministrator()) {
      checkViewOwners(context, plan);
    } else {
      Privileges privileges = new Privileges(context);
      needs(plan).forEach(need -> privileges.require(plan, need));
    }
  }

  /// A user can create a view of any table, and in a dump an administrator creates the views of all
  /// users. So a view's owner also limits an administrator.
  private static void checkViewOwners(StatementContext context, Program plan) {
    if (plan.views().isEmpty()) {
      return;
    }
    for (Write need : needs(plan)) {
      Entry view = need.through() == 0 ? null : context.schema().entry(need.through());
      if (view != null
          && view.definition() instanceof View definition
          && !definition.securityInvoker()) {
        new Privileges(context).require(plan, need);
      }
    }
  }

  /// Checks that the caller may call routines, whether or not a row will reach them.
  static void requireExecute(StatementContext context, List<Integer> routines) {
    routines.forEach(id -> context.routines().authorize(context, id));
  }

  /// Checks that the caller may rename a relation, or give it an index or a sequence.
  static void requireNewName(StatementContext context, Entry relation) {
    if (!context.caller().isAdministrator()) {
      new Privileges(context).newName(relation);
    }
  }

  /// Checks the query of a materialized view, which runs as its owner whoever refreshes it.
  static void checkSource(StatementContext context, Entry materialized, Program plan) {
    String owner = materialized.grants().owner();
    if (owner == null) {
      checkViewOwners(context, plan);
    } else {
      Privileges privileges = new Privileges(context, owner);
      needs(plan).forEach(need -> privileges.require(plan, need));
    }
  }

  static void check(StatementContext context, Ddl statement) {
    if (!context.caller().isAdministrator()) {
      new Privileges(context).definition(statement);
    }
  }

  /// Checks that the caller owns an entry.
  static void requireOwner(StatementContext context, Entry entry) {
    if (!context.caller().isAdministrator()) {
      Privileges privileges = new Privileges(context);
      privileges.require(privileges.user, Privilege.OWNER, entry);
    }
  }

  /// Checks that the caller owns an entry or its schema.
  static void requireMayDrop(StatementContext context, Entry entry) {
    Entry home = context.schema().catalog().find(entry.namespace());
    if (home == null
        || home.kind() != EntryKind.SCHEMA
        || !context.rights().allows(home, Privilege.OWNER)) {
      requireOwner(context, entry);
    }
  }

  /// Checks that the caller may rebuild a table's indexes or refresh a materialized view.
  static void requireMaintain(StatementContext context, Entry table) {
    if (!context.caller().isAdministrator()) {
      Privileges privileges = new Privileges(context);
      privileges.require(privileges.user, Privilege.MAINTAIN, table);
    }
  }

  /// Runs the work of `REINDEX` or `REFRESH` as a table's owner. A caller who only holds `MAINTAIN`
  /// must not choose what the names in the owner's functions mean, so the search path is fixed.
  static void maintain(DdlContext ddl, Entry table, Runnable work) {
    StatementContext context = ddl.statement();
    String owner = table.grants().owner();
    if (context.rights().allows(table, Privilege.OWNER)) {
      ddl.editor().runAs(owner, work);
      return;
    }
    Settings.Mark before = context.settings().mark();
    try {
      context.settings().set(SettingTable.SEARCH_PATH, "pg_catalog, pg_temp", true);
      var _ =
          context.runAs(
              owner == null ? context.identity().as(null) : context.caller(),
              () -> {
                ddl.editor().runAs(owner, work);
                return true;
              });
    } finally {
      context.settings().rollbackTo(before);
    }
  }

  /// Checks that the caller may refer to the key of a foreign key's parent.
  static void requireReferences(StatementContext context, ForeignKey key) {
    if (!context.caller().isAdministrator()) {
      Privileges privileges = new Privileges(context);
      Table parent = context.schema().table(key.parentId());
      Entry entry = context.schema().entry(parent.id());
      List<String> names = parent.columnNames(parent.index(key.parentIndexId()).columns());
      if (!privileges.allowsColumns(privileges.user, entry, Privilege.REFERENCES, names)) {
        privileges.require(privileges.user, Privilege.REFERENCES, entry);
      }
    }
  }

  /// Checks that the caller may use types in a new expression of an existing table.
  static void requireUsage(TableDraft draft, Supplier<List<SqlType>> types) {
    StatementContext context = draft.ddl.statement();
    Entry table = draft.ddl.schema().catalog().find(draft.original.id());
    if (context.caller().isAdministrator() || table == null) {
      return;
    }
    Privileges privileges = new Privileges(context);
    for (SqlType type : types.get()) {
      for (Dependency dependency : UserTypes.dependencies(type)) {
        Entry entry = draft.ddl.schema().entry(dependency.on());
        if (entry.kind().isDeclaredType()) {
          privileges.require(privileges.user, Privilege.USAGE, entry);
        }
      }
    }
  }

  static void requireAdministrator(StatementContext context, String action) {
    if (!context.caller().isAdministrator()) {
      throw denied("only an administrator may " + action);
    }
  }

  /// Checks that the caller may create objects in a schema.
  static void requireCreate(StatementContext context, Namespace namespace) {
    if (namespace.isSystem()) {
      throw denied("no objects can be created in the schema " + namespace.name());
    }
    if (namespace.isTemporary()) {
      requireOnDatabase(context, Privilege.TEMPORARY);
    } else if (!context.caller().isAdministrator()) {
      Privileges privileges = new Privileges(context);
      privileges.require(privileges.user, Privilege.CREATE, context.schema().entry(namespace.id()));
    }
  }

  /// Checks that the caller may use the types on which an entry newly depends.
  static void checkTypes(StatementContext context, @Nullable Entry old, Entry entry) {
    if (context.caller().isAdministrator()) {
      return;
    }
    Privileges privileges = new Privileges(context);
    Set<Integer> known = new HashSet<>();
    Optional.ofNullable(old).ifPresent(each -> each.dependencies().forEach(d -> known.add(d.on())));
    // A new column needs the privilege even if another has its type.
    for (Column column : entry.definition().columns()) {
      List<Dependency> types = UserTypes.dependencies(column.type());
      if (old != null
          && old.definition().columns().stream()
              .filter(each -> each.slot() == column.slot() || each.name().equals(column.name()))
              .noneMatch(each -> UserTypes.dependencies(each.type()).equals(types))) {
        types.forEach(type -> known.remove(type.on()));
      }
    }
    for (Dependency dependency : entry.dependencies()) {
      Entry type = context.schema().catalog().find(dependency.on());
      if (type != null && type.kind().isDeclaredType() && known.add(type.id())) {
        privileges.require(privileges.user, Privilege.USAGE, type);
      }
    }
  }

  static void requireOnDatabase(StatementContext context, Privilege privilege) {
    Rights rights = context.rights();
    if (!rights.allows(context.schema().database(), privilege)) {
      throw denied(
          "user "
              + Names.quote(context.caller().user())
              + " lacks "
              + privilege
              + " on the database");
    }
  }

  private static List<Write> needs(Program plan) {
    List<Write> needs = new ArrayList<>();
    plan.uses()
        .forEach(use -> needs.add(new Write(use.relation(), Privilege.SELECT, use.through())));
    needs.addAll(plan.changes());
    return needs;
  }

  private void require(Program plan, Write need) {
    Entry entry = schema.entry(need.relation());
    Entry view = need.through() == 0 ? null : current(schema.entry(need.through()));
    String holder =
        view == null || (view.definition() instanceof View v && v.securityInvoker())
            ? user
            : view.grants().owner();
    // The binder applies policies. This stops a plan that reaches the table in any other way.
    if (new RowSecurity(rights).restricts(holder, current(entry))
        && !plan.policyUses().restricts(new Use(need.relation(), need.through()))) {
      throw denied(
          "this statement cannot apply the row-level security of " + Names.quote(entry.name()));
    }
    if (!allowsColumns(holder, entry, need.privilege(), plan.columnUses().of(need))) {
      require(holder, need.privilege(), entry);
    }
  }

  /// No names stand for any one column.
  private boolean allowsColumns(
      @Nullable String holder,
      Entry entry,
      Privilege privilege,
      @Nullable Collection<String> names) {
    if (names == null || holder == null || current(entry).grants().columns().isEmpty()) {
      return false;
    }
    List<String> allowed =
        entry.definition().columns().stream()
            .filter(column -> rights.allows(holder, entry, column, privilege))
            .map(Column::name)
            .toList();
    return !allowed.isEmpty() && allowed.containsAll(names);
  }

  private void definition(Ddl statement) {
    switch (statement) {
      case Ddl.CreateTable create -> {
        create.constraints().forEach(this::reference);
        create.likes().forEach(like -> copy(like.source()));
      }
      case Ddl.CreateIndex create -> {
        require(Privilege.OWNER, create.table());
        newName(schema.findOccupant(false, create.table()));
      }
      case Ddl.Alter alter -> alter(alter);
      case Ddl.Truncate truncate ->
          truncate.tables().forEach(name -> require(Privilege.TRUNCATE, name));
      // The other statements check each entry as they find it.
      default -> {}
    }
  }

  private void alter(Ddl.Alter alter) {
    require(Privilege.OWNER, alter.name());
    for (Ddl.Change change : alter.changes()) {
      List<Ddl.Constraint> added =
          switch (change) {
            case Ddl.AddConstraint add -> List.of(add.constraint());
            case Ddl.AddColumn add -> add.constraints();
            default -> List.of();
          };
      added.forEach(this::reference);
      if (change instanceof Ddl.RenameTo
          || added.stream()
              .anyMatch(each -> each instanceof Ddl.Key || each instanceof Ddl.Exclude)) {
        newName(schema.findOccupant(false, alter.name()));
      }
    }
  }

  private void newName(@Nullable Entry relation) {
    if (relation != null && relation.id() != 0 && !schema.isTemporary(relation)) {
      require(user, Privilege.CREATE, schema.entry(relation.namespace()));
    }
  }

  private void copy(Name source) {
    Entry entry = schema.findRelation(source);
    require(
        entry != null && entry.kind() == EntryKind.COMPOSITE ? Privilege.USAGE : Privilege.SELECT,
        source);
  }

  private void reference(Ddl.Constraint constraint) {
    if (constraint instanceof Ddl.ForeignKey key) {
      Entry parent = schema.findRelation(key.parent());
      List<String> names = key.parentColumns().stream().map(Name::text).toList();
      if (names.isEmpty() && parent != null && parent.definition() instanceof Table table) {
        Index primary = table.declaredPrimaryKey();
        names = primary == null ? names : table.columnNames(primary.columns());
      }
      if (parent == null
          || parent.id() == 0
          || names.isEmpty()
          || !allowsColumns(user, parent, Privilege.REFERENCES, names)) {
        require(Privilege.REFERENCES, key.parent());
      }
    }
  }

  /// Passes if the object does not exist, which the statement itself reports. An index belongs to
  /// its table.
  private void require(Privilege privilege, Name relation) {
    Entry entry = schema.findOccupant(false, relation);
    if (entry != null && entry.id() != 0) {
      require(user, privilege, entry);
    }
  }

  /// A null holder is an administrator.
  private void require(@Nullable String holder, Privilege privilege, Entry entry) {
    Entry current = current(entry);
    if (holder != null && !rights.allows(holder, current, privilege)) {
      throw denied(
          "user "
              + Names.quote(holder)
              + (privilege == Privilege.OWNER ? " does not own " : " lacks " + privilege + " on ")
              + (entry.kind() == EntryKind.SCHEMA ? "the schema " : "")
              + Names.quote(entry.name()));
    }
  }

  /// The latest grants say nothing about an object that no longer exists in this form.
  private Entry current(Entry entry) {
    Entry current = latest.catalog().find(entry.id());
    if (current == null
        || (entry.definition() instanceof View view && current.definition() != view)) {
      throw new SqlException(
          SqlState.SERIALIZATION_FAILURE,
          Names.quote(entry.name())
              + " was dropped or replaced after this transaction's snapshot; roll back and retry"
              + " the transaction");
    }
    return current;
  }

  static SqlException denied(String reason) {
    return new SqlException(SqlState.INSUFFICIENT_PRIVILEGE, "permission denied: " + reason);
  }
}

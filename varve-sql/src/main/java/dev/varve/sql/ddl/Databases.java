package dev.varve.sql.ddl;

import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.Securable;
import dev.varve.sql.function.state.ActivityFunctions;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.syntax.AccessCommand;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Creates, renames and drops databases.
record Databases(DdlContext ddl) {

  /// How long to wait for sessions that are closing.
  private static final int PATIENCE_SECONDS = 5;

  void create(AccessCommand.CreateDatabase create) {
    requireCreatedb();
    Entry template = template(create.template());
    if (template == null && !create.isTemplate() && isEmptyMain(create.name())) {
      return;
    }
    Map<String, String> values =
        ddl.schema().isStrict() ? Map.of(SettingTable.STRICT.name(), "on") : Map.of();
    DatabaseSettings database =
        new DatabaseSettings(ddl.editor().newId(), newName(create.name())).with(values);
    RoleNames roles = new RoleNames(ddl);
    String owner = ddl.statement().caller().user();
    if (create.owner() != null) {
      owner = roles.requireOrRestore(create.owner()).name();
      new Owners(ddl).requireMayGiveTo(owner);
    }
    Grants owned = Grants.NONE.withOwner(roles.rights().owner(owner));
    Entry entry = database.entry().with(owned).with(Entry.Flag.TEMPLATE, create.isTemplate());
    if (template != null) {
      DatabaseSettings zoned = database.with(withEnforcedZone(values, template));
      new DatabaseCopy(ddl, template, entry.with(zoned)).run();
    } else {
      Namespace first = new Namespace(ddl.editor().newId(), Namespace.PUBLIC.name(), database.id());
      Grants open = owned.grant(Securable.SCHEMA, Grants.PUBLIC, Set.of(Privilege.USAGE));
      ddl.editor().set(ddl.schema().with(entry).with(new Entry(first, Namespace.ROOT).with(open)));
    }
  }

  /// Returns the database to copy, or null for an empty one.
  private @Nullable Entry template(@Nullable Name name) {
    if (name == null || DatabaseSettings.TEMPLATES.contains(name.text())) {
      return null;
    }
    Entry entry = DatabaseSettings.selected(ddl.schema().catalog(), name.text());
    if (ddl.schema().catalog().find(entry.id()) == null) {
      Privileges.requireAdministrator(ddl.statement(), "copy the main database");
    } else if (!entry.flags().contains(Entry.Flag.TEMPLATE)) {
      Privileges.requireOwner(ddl.statement(), entry);
    }
    return entry;
  }

  void mark(AccessCommand.MarkTemplate mark) {
    Entry entry = AlterDatabase.lock(ddl, mark.name());
    Privileges.requireOwner(ddl.statement(), entry);
    ddl.editor().set(ddl.schema().with(entry.with(Entry.Flag.TEMPLATE, mark.isTemplate())));
  }

  /// A dump of the main database made with `--create` drops and creates it. While it has no
  /// objects, that leaves it as it is.
  private boolean isEmptyMain(Name name) {

    return name.text().equals(Parser.DATABASE)
        && ddl.statement().caller().isAdministrator()
        && DatabaseSettings.isMainEmpty(ddl.schema().catalog())
        && !ddl.statement().session().largeObjects(DatabaseSettings.ID).all().hasNext();
  }

  private String newName(Name name) {
    if (DatabaseSettings.exists(ddl.schema().catalog(), name.text())) {
      throw DdlContext.error(SqlState.DUPLICATE_DATABASE, "database", name, "already exists");
    }
    return name.text();
  }

  private void requireCreatedb() {
    if (!ddl.statement().rights().has(ddl.statement().caller().user(), Role.Attribute.CREATEDB)) {
      throw Privileges.denied("only a role with CREATEDB may create or rename a database");
    }
  }

  void rename(AccessCommand.RenameDatabase rename) {
    requireCreatedb();
    String name = newName(rename.to());
    Entry entry = vacate(rename.name(), false);
    ddl.editor().set(ddl.schema().with(entry.with(DatabaseSettings.of(entry).named(name))));
  }

  void drop(AccessCommand.DropDatabase drop) {
    if (isEmptyMain(drop.name())) {
      return;
    }
    String name = drop.name().text();
    if (drop.ifExists() && !DatabaseSettings.exists(ddl.schema().catalog(), name)) {
      ddl.skipMissing("database", drop.name());
      return;
    }
    Entry marked = DatabaseSettings.created(ddl.schema().catalog(), name);
    if (marked != null && marked.flags().contains(Entry.Flag.TEMPLATE)) {
      throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "cannot drop a template database")
          .withHint("Run ALTER DATABASE ... IS_TEMPLATE false first.");
    }
    Entry entry = vacate(drop.name(), drop.force());
    ddl.statement().session().largeObjects(entry.id()).deleteAll();
    new Drops(ddl, true).silently().drop(List.of(entry));
  }

  /// Returns a created database of the caller's once it has no sessions.
  private Entry vacate(Name name, boolean force) {
    Entry entry = DatabaseSettings.created(ddl.schema().catalog(), name.text());
    if (entry == null && DatabaseSettings.exists(ddl.schema().catalog(), name.text())) {
      throw DdlContext.error(SqlState.OBJECT_IN_USE, "database", name, "is built in, and stays");
    }
    if (entry == null) {
      throw DatabaseSettings.missing(name.text());
    }
    Privileges.requireOwner(ddl.statement(), entry);
    if (entry.id() == ddl.schema().path().database()) {
      throw DdlContext.error(
          SqlState.OBJECT_IN_USE, "database", name, "is this session's database");
    }
    Supplier<List<Activity>> users =
        () ->
            ddl.statement().session().activities().all().stream()
                .filter(each -> each.database() == entry.id())
                .toList();
    if (force) {
      users.get().forEach(session -> ActivityFunctions.requireMaySignal(ddl.statement(), session));
      users
          .get()
          .forEach(session ->
              session.terminate(
                  new SqlException(SqlState.ADMIN_SHUTDOWN, "the database is being dropped")));
    }
    if (!ActivityFunctions.await(ddl.statement(), PATIENCE_SECONDS, () -> users.get().isEmpty())) {
      throw DdlContext.error(
          SqlState.OBJECT_IN_USE, "database", name, "is being accessed by other users");
    }
    if (ddl.statement().transaction().store().prepared.list().stream()
        .anyMatch(each -> each.database() == entry.id())) {
      throw DdlContext.error(SqlState.OBJECT_IN_USE, "database", name, "has prepared transactions");
    }
    // Changes of databases wait for each other.
    ddl.editor().lockDatabaseSettings();
    return entry;
  }

  /// A zone that a template enforces is that of its `timestamp` values, so the copy keeps it.
  private static Map<String, String> withEnforcedZone(Map<String, String> values, Entry template) {
    Map<String, String> kept = new TreeMap<>(DatabaseSettings.of(template).values());
    String enforce = SettingTable.ENFORCE_TIME_ZONE.name();
    kept.keySet()
        .retainAll(
            kept.containsKey(enforce)
                ? List.of(enforce, SettingTable.TIME_ZONE.name())
                : List.of());
    kept.putAll(values);
    return kept;
  }
}

package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Dependency;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Executes a [CatalogCommand].
record CatalogExecutor(DdlContext ddl) {
  /// Returns the number of rows that the statement stored.
  long execute(CatalogCommand command) {
    switch (command) {
      case CatalogCommand.CreateWith create -> {
        return new DdlExecutor(ddl.creating(create.persistence())).execute(create.create());
      }
      case CatalogCommand.CreateFromQuery create -> {
        return new QueryTables(ddl.creating(create.persistence())).create(create);
      }
      case CatalogCommand.Reindex reindex -> new Reindexing(ddl).execute(reindex);
      case CatalogCommand.ReindexAll reindex -> new Reindexing(ddl).execute(reindex);
      case CatalogCommand.Refresh refresh -> new QueryTables(ddl).refresh(refresh);
      case CatalogCommand.CreateSchema create -> createSchema(create);
      case CatalogCommand.CreateCollation create -> new Collations(ddl).create(create);
      case CatalogCommand.CreateExtension create -> new Extensions(ddl).create(create);
      case CatalogCommand.AlterExtension alter -> new Extensions(ddl).alter(alter);
      case CatalogCommand.DropExtension drop -> new Extensions(ddl).drop(drop);
      case CatalogCommand.CreateType create -> new TypeDefinitions(ddl).create(create);
      case CatalogCommand.AlterType alter -> new TypeDefinitions(ddl).alter(alter);

      case CatalogCommand.Rename rename -> rename(rename);
      case CatalogCommand.SetSchema set -> setSchema(set);
      case CatalogCommand.SetSystem set -> new AlterDatabase(ddl).applyToSystem(set.change());
      case CatalogCommand.SetDatabase set -> new AlterDatabase(ddl).apply(set);
      case CatalogCommand.Access access -> new AccessExecutor(ddl).execute(access.command());

      case CatalogCommand.Ignored ignored ->
          ddl.statement().notice(Notice.of(ignored.reason() + "; skipping"));
      case CatalogCommand.SetLogged set -> setLogged(set);
      case CatalogCommand.SetOwner set
          when (set.kind() == Ddl.ObjectKind.INDEX || set.kind() == Ddl.ObjectKind.TABLE)
              && ddl.schema().findIndexOwner(set.name()) != null ->
          ddl.statement()
              .notice(
                  Notice.warning(
                      SqlState.WRONG_OBJECT_TYPE, "an index keeps the owner of its table"));
      case CatalogCommand.SetOwner set -> {
        Entry entry = new Targets(ddl).altered(set.kind(), set.name(), set.ifExists());
        if (entry != null) {
          new Owners(ddl).set(entry, set.owner());
        }
      }
      case CatalogCommand.OfRoutine routine ->
          new RoutineDefinitions(ddl).execute(routine.command());
      case CatalogCommand.ChangeComments change -> {
        return new Comments(ddl).change(change);
      }
      case CatalogCommand.Comment comment -> new Comments(ddl).set(comment);
      case CatalogCommand.DiscardTemporary _ ->
          TemporaryObjects.drop(ddl, ddl.schema().path().temporary());
    }
    return 0;
  }

  private void createSchema(CatalogCommand.CreateSchema create) {
    Privileges.requireOnDatabase(ddl.statement(), Privilege.CREATE);
    Name name =
        new Name(
            create.name().text().isEmpty()
                ? ddl.statement().caller().user()
                : new RoleNames(ddl).text(create.name()),
            create.name().position());
    if (create.ifNotExists() && ddl.schema().findNamespace(name.text()) != null) {
      ddl.skipExisting(SqlState.DUPLICATE_SCHEMA, "schema", name);
      return;
    }
    Namespace namespace =
        new Namespace(ddl.editor().newId(), newSchemaName(name), ddl.schema().path().database());
    ddl.add(Namespace.ROOT, namespace);
    DdlContext inside = ddl.inside(namespace);
    ddl.editor()
        .searchingFirst(
            namespace,
            () ->
                create.elements().stream()
                    .sorted(Comparator.comparingInt(CatalogExecutor::creationOrder))
                    .forEach(element -> new DdlExecutor(inside).execute(element)));
    if (create.owner() != null) {
      List<Integer> ids = new ArrayList<>(List.of(namespace.id()));
      ids.addAll(ddl.schema().catalog().dependents(namespace.id()).keySet());
      ids.forEach(id -> new Owners(ddl).set(ddl.schema().entry(id), create.owner()));
    }
  }

  /// Lets the elements of `CREATE SCHEMA` refer to those that follow them.
  private static int creationOrder(Ddl element) {
    return switch (element) {
      case Ddl.CreateTable _ -> 1;
      case Ddl.CreateView _ -> 2;
      case Ddl.CreateIndex _ -> 3;
      case Ddl.OfCatalog(CatalogCommand.Access _) -> 4;
      default -> 0;
    };
  }

  private String newSchemaName(Name name) {
    if (name.text().startsWith("pg_")) {
      throw error(
          SqlState.RESERVED_NAME, "schema", name, "cannot start with pg_, which is reserved");
    }
    if (ddl.schema().findNamespace(name.text()) != null) {
      throw error(SqlState.DUPLICATE_SCHEMA, "schema", name, "already exists");
    }
    return name.text();
  }

  private void rename(CatalogCommand.Rename rename) {
    Entry entry = new Targets(ddl).owned(rename.kind(), rename.name());
    if (entry.kind() != EntryKind.SCHEMA) {
      new TypeDefinitions(ddl).rename(entry, rename.to());
      return;
    }
    Privileges.requireOnDatabase(ddl.statement(), Privilege.CREATE);
    ddl.put(
        entry.with(
            new Namespace(entry.id(), newSchemaName(rename.to()), ddl.schema().path().database())));
  }

  private void setSchema(CatalogCommand.SetSchema set) {
    Entry entry = new Targets(ddl).altered(set.kind(), set.name(), set.ifExists());
    if (entry == null) {
      return;
    }
    Name name = set.schema();
    if (name.text().startsWith(Namespace.TEMPORARY) || ddl.schema().isTemporary(entry)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "no object can move into or out of a temporary schema");
    }
    if (entry.dependencies().stream().anyMatch(Dependency::owned)) {
      throw error(
          SqlState.FEATURE_NOT_SUPPORTED,
          entry.kind().noun(),
          set.name(),
          "moves only with its table");
    }
    Namespace target = ddl.schema().namespace(name.text(), name.position());
    Privileges.requireCreate(ddl.statement(), target);
    if (target.id() == entry.namespace()) {
      return;
    }
    for (Entry old : withOwned(ddl, entry)) {
      Entry moved = ddl.schema().entry(old.id()).withNamespace(target.id());
      for (Catalog.Key key : moved.names().reversed()) {
        if (ddl.schema().catalog().find(key) != null) {
          throw new SqlException(
              key.type() ? SqlState.DUPLICATE_OBJECT : SqlState.DUPLICATE_TABLE,
              Names.quote(key.name()) + " already exists in schema " + Names.quote(target.name()));
        }
      }
      ddl.put(moved);
    }
  }

  private void setLogged(CatalogCommand.SetLogged set) {
    Entry entry = new Targets(ddl).altered(set.kind(), set.name(), set.ifExists());
    if (entry == null) {
      return;
    }
    if (entry.kind() != EntryKind.SEQUENCE) {
      DdlContext.requireKind(entry, set.name(), EntryKind.TABLE);
    }
    if (ddl.schema().isTemporary(entry)) {
      throw error(
          SqlState.INVALID_TABLE_DEFINITION, entry.kind().noun(), set.name(), "is temporary");
    }
    withOwned(ddl, entry).forEach(each -> ddl.put(each.with(Entry.Flag.UNLOGGED, !set.logged())));
  }

  static List<Entry> withOwned(DdlContext ddl, Entry entry) {
    List<Entry> all = new ArrayList<>(List.of(entry));
    ddl.schema()
        .catalog()
        .dependents(entry.id())
        .forEach(
            (id, dependencies) -> {
              if (dependencies.stream().anyMatch(Dependency::owned)) {
                all.add(ddl.schema().entry(id));
              }
            });
    return all;
  }
}

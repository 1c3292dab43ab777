package dev.varve.sql.ddl;

import dev.varve.sql.catalog.DatabaseObject;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.ReplicationCommand;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements that publications, subscriptions and event triggers share.
record DatabaseObjects(DdlContext ddl, EntryKind kind) {
  int database() {
    return ddl.schema().path().database();
  }

  private @Nullable Entry find(Name name) {
    return ddl.schema().catalog().find(DatabaseObject.key(kind, database(), name.text()));
  }

  Entry owned(Name name) {
    Entry entry = find(name);
    if (entry == null) {
      throw DdlContext.error(SqlState.UNDEFINED_OBJECT, kind.noun(), name, "does not exist");
    }
    Privileges.requireOwner(ddl.statement(), entry);
    return entry;
  }

  String newName(Name name) {
    Privileges.requireOnDatabase(ddl.statement(), Privilege.CREATE);
    if (find(name) != null) {
      throw DdlContext.error(SqlState.DUPLICATE_OBJECT, kind.noun(), name, "already exists");
    }
    return name.text();
  }

  void add(DatabaseObject object) {
    String owner = ddl.statement().rights().owner(ddl.statement().caller().user());
    ddl.put(new Entry(object, Namespace.PG_CATALOG.id()).with(Grants.NONE.withOwner(owner)));
  }

  void replace(DatabaseObject object) {
    ddl.editor().set(ddl.schema().with(object));
  }

  /// @param privileged whether only an administrator could have created the object
  void setOwner(Entry entry, Name owner, boolean privileged) {
    new Owners(ddl).set(entry, owner);
    String role = ddl.schema().entry(entry.id()).grants().owner();
    Rights rights = ddl.statement().rights();
    if (privileged && !rights.isSuperuser(role)) {
      throw Privileges.denied("the owner of " + ddl.describe(entry) + " must be an administrator");
    }
    if (!ddl.statement().caller().isAdministrator()
        && !rights.allows(role, ddl.schema().database(), Privilege.CREATE)) {
      throw Privileges.denied("the new owner lacks CREATE on the database");
    }
  }

  /// Returns the entries that a statement drops.
  List<Entry> targets(ReplicationCommand.Drop drop) {
    List<Entry> targets = new ArrayList<>();
    for (Name name : drop.names()) {
      if (drop.ifExists() && find(name) == null) {
        ddl.skipMissing(kind.noun(), name);
      } else {
        targets.add(owned(name));
      }
    }
    return targets;
  }
}

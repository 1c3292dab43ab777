package dev.varve.sql.ddl;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.AccessCommand;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Resolves the roles that a statement names.
record RoleNames(DdlContext ddl) {
  /// PostgreSQL's name for the owner of the current database.
  private static final String DATABASE_OWNER = "pg_database_owner";

  Rights rights() {
    return ddl.statement().rights();
  }

  String text(Name name) {
    return switch (name.text()) {
      case AccessCommand.CURRENT_USER -> ddl.statement().caller().user();
      case AccessCommand.SESSION_USER -> ddl.statement().sessionUser();
      case DATABASE_OWNER ->
          requireNonNullElse(
              DatabaseSettings.entry(ddl.schema().catalog(), ddl.schema().path().database())
                  .grants()
                  .owner(),
              Role.DEFAULT);
      default -> name.text();
    };
  }

  Role require(Name name) {
    String text = text(name);
    Role role = text.isEmpty() ? null : rights().find(text);
    if (role == null) {
      throw new SqlException(
              SqlState.UNDEFINED_OBJECT,
              "role " + Names.quote(text.isEmpty() ? "public" : text) + " does not exist")
          .withHint("Check the name, or run CREATE ROLE first.")
          .at(name.position());
    }
    return role;
  }

  /// Like [#require], but first creates a role that a dump names, without login. Its objects then
  /// have no more privileges than they had where the dump was made.
  Role requireOrRestore(Name name) {
    String text = text(name);
    if (!text.isEmpty()
        && ddl.statement().settings().restoresDump()
        && rights().find(text) == null
        && rights().has(ddl.statement().caller().user(), Role.Attribute.CREATEROLE)) {
      new RoleDefinitions(ddl).create(name, Set.of(Role.Attribute.INHERIT));
      ddl.statement().notice(Notice.ofRestoredRole(text));
    }
    return require(name);
  }

  /// Returns the names of grantees, of which `PUBLIC` can be one. `REVOKE` also accepts a deleted
  /// account that still holds something.
  List<String> grantees(List<Name> names, boolean revoke) {
    List<String> grantees = new ArrayList<>();
    for (Name name : names) {
      String text = text(name);
      boolean known = text.isEmpty() || (revoke && rights().isMentioned(text));
      grantees.add(known ? text : requireOrRestore(name).name());
    }
    return grantees;
  }

  /// Stores a role. One that is defined elsewhere gets its entry here.
  void save(Role role) {
    Entry old = ddl.schema().catalog().find(role.id());
    if (role.id() != 0 && old != ddl.statement().rights().catalog().find(role.id())) {
      throw ddl.editor().conflict();
    }
    Role saved = role.id() == 0 ? role.as(ddl.editor().newId(), role.name()) : role;
    ddl.editor()
        .set(ddl.schema().with(old == null ? new Entry(saved, Namespace.ROOT) : old.with(saved)));
  }

  /// Returns the roles that have entries.
  List<Role> stored() {
    return rights().catalog().entries().stream()
        .map(Entry::definition)
        .filter(Role.class::isInstance)
        .map(Role.class::cast)
        .toList();
  }
}

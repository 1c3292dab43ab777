package dev.varve.sql.ddl;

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
  /// The owners that every PostgreSQL database has.
  private static final Set<String> FOREIGN_OWNERS = Set.of("postgres", "pg_database_owner");

  Rights rights() {
    return ddl.statement().rights();
  }

  String text(Name name) {
    return switch (name.text()) {
      case AccessCommand.CURRENT_USER -> ddl.statement().caller().user();
      case AccessCommand.SESSION_USER -> ddl.statement().sessionUser();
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
          .at(name.position());
    }
    return role;
  }

  /// Returns whether a statement should leave out a role, and warns if so. A dump names the roles
  /// of the server that it came from, and loads without them. Nothing is recorded under such a
  /// name, so a later user of that name gains nothing.
  boolean skips(Name name) {
    String text = text(name);
    boolean restoring =
        !ddl.schema().isStrict()
            && !ddl.statement().settings().show("check_function_bodies").equals("on");
    if (!(restoring || FOREIGN_OWNERS.contains(text))
        || text.isEmpty()
        || rights().find(text) != null) {
      return false;
    }
    ddl.statement()
        .notice(
            Notice.warning(
                SqlState.UNDEFINED_OBJECT,
                "role "
                    + Names.quote(text)
                    + " does not exist, so it owns and is granted nothing; skipping"));
    return true;
  }

  /// Returns the names of grantees, of which `PUBLIC` can be one. Without a server any name is
  /// accepted, because the store may have an account of that name. `REVOKE` also accepts a deleted
  /// account. A strict session accepts only roles.
  List<String> grantees(List<Name> names, boolean revoke) {
    List<String> grantees = new ArrayList<>();
    for (Name name : names) {
      String text = text(name);
      if (text.isEmpty() || (revoke && rights().isMentioned(text))) {
        grantees.add(text);
      } else if (!skips(name)) {
        grantees.add(
            (revoke || rights().isEmbedded()) && !ddl.schema().isStrict()
                ? text
                : require(name).name());
      }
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

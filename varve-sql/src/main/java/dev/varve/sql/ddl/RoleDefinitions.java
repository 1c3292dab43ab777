package dev.varve.sql.ddl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.Role.Attribute;
import dev.varve.sql.catalog.ScramVerifier;
import dev.varve.sql.syntax.AccessCommand;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes `CREATE`, `ALTER` and `DROP ROLE`.
record RoleDefinitions(DdlContext ddl) {
  private static final int PASSWORD_LENGTH_MAX = 1024;

  private RoleNames roles() {
    return new RoleNames(ddl);
  }

  private Rights rights() {
    return ddl.statement().rights();
  }

  private Caller caller() {
    return ddl.statement().caller();
  }

  void create(AccessCommand.CreateRole create) {
    Role role =
        prepare(create.name(), Set.of(Attribute.INHERIT)).with(Attribute.LOGIN, create.login());
    AccessCommand.RoleOptions options = create.options();
    roles().save(configured(role, options));
    Memberships memberships = new Memberships(ddl);
    List<Name> self = List.of(create.name());
    memberships.grant(options.groups(), self, Map.of());
    memberships.grant(self, options.members(), Map.of());
    memberships.grant(self, options.admins(), Map.of("admin", true));
  }

  /// Creates a role that has only attributes.
  void create(Name name, Set<Attribute> attributes) {
    roles().save(prepare(name, attributes));
  }

  /// Returns a new role, which its creator may administer once it is saved.
  private Role prepare(Name given, Set<Attribute> attributes) {
    requireAttribute(Attribute.CREATEROLE, "create a role");
    String name = newName(given);
    if (!caller().isAdministrator()) {
      Role creator = rights().require(caller().user());
      List<Role.Membership> all = new ArrayList<>(creator.memberships());
      all.add(new Role.Membership(name, Role.DEFAULT, true, false, false));
      roles().save(creator.withMemberships(all));
    }
    return new Role(0, name, attributes);
  }

  /// Keeps connections in process from taking an unknown name for a new administrator's.
  void requireRolesToExist() {
    Catalog catalog = ddl.schema().catalog();
    if (!DatabaseSettings.main(catalog).rolesMustExist()) {
      Entry main = AlterDatabase.lock(ddl, new Name(Parser.DATABASE, 0));
      ddl.editor().set(ddl.schema().with(main.with(DatabaseSettings.of(main).requiringRoles())));
    }
  }

  /// A program that still connects under a former role's name must not become an administrator.
  private void retire(Role role) {
    if (role.is(Attribute.LOGIN)) {
      requireRolesToExist();
    }
  }

  /// Checks that a name is free, and takes away what a deleted account of that name has left.
  private String newName(Name name) {
    String text = name.text();
    if (text.isEmpty()
        || text.startsWith("\0")
        || text.matches("none|public")
        || text.startsWith("pg_")) {
      throw new SqlException(
              SqlState.RESERVED_NAME,
              "a role cannot be named public, none or a keyword, or start with pg_")
          .at(name.position());
    }
    if (rights().find(text) != null) {
      throw DdlContext.error(SqlState.DUPLICATE_OBJECT, "role", name, "already exists");
    }
    Owners.retire(ddl, text);
    return text;
  }

  private Role configured(Role role, AccessCommand.RoleOptions options) {
    Role result = role;
    for (Map.Entry<String, Boolean> each : options.attributes().entrySet()) {
      Attribute attribute = Attribute.valueOf(each.getKey());
      if (attribute != Attribute.LOGIN
          && attribute != Attribute.INHERIT
          && (each.getValue() || role.is(attribute))) {
        requireAttribute(attribute, "give or take " + attribute);
      }
      result = result.with(attribute, each.getValue());
    }
    Role.Login old = role.login();
    int connections = requireNonNullElse(options.connections(), old.connections());
    if (connections < -1) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE, "a connection limit must be at least -1");
    }
    return result.with(
        new Role.Login(
            options.password() == null ? old.password() : verifier(options.password()),
            options.validUntil() == null
                ? old.validUntil()
                : (Instant)
                    SqlType.TIMESTAMPTZ.definition().parse(options.validUntil(), ddl.statement()),
            connections));
  }

  private @Nullable String verifier(String password) {
    if (password.matches("md5[0-9a-f]{32}")) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "MD5 passwords are not supported; give the password or its SCRAM verifier");
    }
    if (password.length() > PASSWORD_LENGTH_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a password has at most " + PASSWORD_LENGTH_MAX + " characters");
    }
    if (password.isEmpty()) {
      return null;
    }
    return ScramVerifier.parseStandard(password) != null
        ? password
        : ScramVerifier.create(password.getBytes(UTF_8), caller().accounts().scramIterations())
            .standard();
  }

  void alter(AccessCommand.AlterRole alter) {
    Role role = roles().requireOrRestore(alter.name());
    AccessCommand.RoleOptions options = alter.options();
    boolean onlyPassword =
        options.attributes().isEmpty()
            && options.validUntil() == null
            && options.connections() == null;
    if (!(onlyPassword && role.name().equals(caller().user()))) {
      requireAdministers(role, "alter");
    }
    // A dump of all roles repeats the attributes of the server's administrators.
    if (role.is(Attribute.EXTERNAL)
        && rights().isSuperuser(role.name())
        && !options.attributes().containsValue(false)
        && Stream.of(options.password(), options.validUntil(), options.connections())
            .allMatch(Objects::isNull)) {
      return;
    }
    if (options.password() != null
        || options.validUntil() != null
        || options.attributes().containsKey("LOGIN")
        || options.attributes().containsKey("SUPERUSER")) {
      requireDefinedInSql(role, "ACL SETUSER changes its password, login and administration");
    }
    roles().save(configured(role, options));
  }

  void rename(AccessCommand.RenameRole rename) {
    Role role = roles().require(rename.name());
    requireAdministers(role, "rename");
    requireDefinedInSql(role, "it cannot be renamed");
    requireUnused(role, SqlState.FEATURE_NOT_SUPPORTED);
    retire(role);
    Owners.rename(ddl, role.name(), newName(rename.to()));
  }

  void set(AccessCommand.SetRole set) {
    Role role = roles().requireOrRestore(set.name());
    if (!role.name().equals(caller().user())) {
      requireAdministers(role, "alter");
    }
    String named = set.change().name().text();
    int database =
        named.isEmpty()
            ? Role.ALL_DATABASES
            : DatabaseSettings.selected(ddl.schema().catalog(), named).id();
    roles()
        .save(
            role.withSettings(
                database, AlterDatabase.changed(ddl, role.settingsIn(database), set.change())));
  }

  void drop(AccessCommand.DropRoles drop) {
    requireAttribute(Attribute.CREATEROLE, "drop a role");
    for (Name name : drop.names()) {
      if (drop.ifExists() && rights().find(roles().text(name)) == null) {
        ddl.skipMissing("role", name);
        continue;
      }
      Role role = roles().require(name);
      requireUnused(role, SqlState.OBJECT_IN_USE);
      requireAdministers(role, "drop");
      requireDefinedInSql(role, "ACL DELUSER deletes it");
      List<String> held = new Owners(ddl).holdings(role);
      if (!held.isEmpty()) {
        throw DdlContext.error(
                SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                "role",
                name,
                "cannot be dropped because some objects depend on it; use REASSIGN OWNED and DROP"
                    + " OWNED")
            .withDetail(String.join("\n", held));
      }
      for (Role member : roles().stored()) {
        List<Role.Membership> rest = new ArrayList<>(member.memberships());
        if (rest.removeIf(each -> each.group().equals(role.name()))) {
          roles().save(member.withMemberships(rest));
        }
      }
      retire(role);
      ddl.editor().set(ddl.schema().without(role.id()));
    }
  }

  /// Returns the entry of a role that the caller administers, which is created if it is missing.
  Entry administered(Name name) {
    Role role = roles().require(name);
    requireAdministers(role, "alter");
    roles().save(role);
    return requireNonNull(ddl.schema().catalog().find(Role.key(role.name())));
  }

  private void requireUnused(Role role, SqlState state) {
    if (role.name().equals(caller().user())
        || role.name().equals(ddl.statement().sessionUser())
        || role.name().equals(ddl.statement().identity().login().user())) {
      throw new SqlException(state, "role " + Names.quote(role.name()) + " is this session's user");
    }
  }

  private static void requireDefinedInSql(Role role, String remedy) {
    if (role.is(Attribute.EXTERNAL)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "role " + Names.quote(role.name()) + " is a user of the server; " + remedy);
    }
  }

  private void requireAttribute(Attribute attribute, String action) {
    if (!rights().has(caller().user(), attribute)) {
      throw Privileges.denied("only a role with " + attribute + " may " + action);
    }
  }

  private void requireAdministers(Role role, String verb) {
    if (Role.PREDEFINED.containsKey(role.name())) {
      throw new SqlException(
          SqlState.RESERVED_NAME, "role " + Names.quote(role.name()) + " is built in");
    }
    requireAttribute(
        rights().isSuperuser(role.name()) ? Attribute.SUPERUSER : Attribute.CREATEROLE,
        verb + " this role");
    if (!caller().isAdministrator()
        && rights().adminThrough(caller().user(), role.name()) == null) {
      throw Privileges.denied(
          "only a role with ADMIN OPTION on " + Names.quote(role.name()) + " may " + verb + " it");
    }
  }
}

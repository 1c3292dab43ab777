package dev.varve.sql.pgcatalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.Role.Attribute;
import dev.varve.sql.catalog.Securable;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The rows that describe roles and their memberships.
final class RoleRows {
  private static final String HIDDEN = "********";

  private RoleRows() {}

  static void addTo(SystemCatalog catalog) {
    forEach(catalog, "pg_authid", (rows, role) -> role(rows, role, role.login().password()));
    forEach(
        catalog,
        "pg_roles",
        (rows, role) ->
            role(rows, role, HIDDEN).set("rolconfig", config(role.settingsIn(Role.ALL_DATABASES))));
    forEach(catalog, "pg_shadow", (rows, role) -> user(rows, role, role.login().password()));
    forEach(catalog, "pg_user", (rows, role) -> user(rows, role, HIDDEN));
    forEach(catalog, "pg_auth_members", RoleRows::memberships);
    forEach(catalog, "pg_default_acl", RoleRows::defaults);
    forEach(
        catalog,
        "pg_db_role_setting",
        (rows, role) ->
            settings(rows, 0, Role.oid(role.name()), role.settingsIn(Role.ALL_DATABASES)));
    catalog.live("pg_db_role_setting", RoleRows::databaseSettings);
    catalog.live("pg_group", RoleRows::groups);
    catalog.live("pg_shdescription", RoleRows::comments);
    catalog.live("pg_shdepend", RoleRows::dependencies);
    forEach(
        catalog,
        "information_schema.applicable_roles",
        (rows, role) -> applicable(rows, role, false));
    forEach(
        catalog,
        "information_schema.administrable_role_authorizations",
        (rows, role) -> applicable(rows, role, true));
    forEach(
        catalog,
        "information_schema.enabled_roles",
        (rows, role) -> {
          if (isEnabled(rows, role.name())) {
            rows.add("role_name", role.name());
          }
        });
  }

  private static void forEach(SystemCatalog catalog, String table, BiConsumer<Rows, Role> source) {
    catalog.live(
        table,
        rows -> {
          requireReadable(rows, table);
          rows.context().rights().all().forEach(role -> source.accept(rows, role));
        });
  }

  static void requireReadable(Rows rows, String table) {
    if (PgRoles.RESTRICTED.contains(table) && !rows.context().caller().isAdministrator()) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for table " + table);
    }
  }

  /// Returns whether the reader holds a role's privileges.
  static boolean isEnabled(Rows rows, String role) {
    return rows.context().rights().actsFor(rows.context().caller().user(), role);
  }

  private static SystemRow role(Rows rows, Role role, @Nullable String password) {
    return rows.add(
        "oid rolname rolsuper rolinherit rolcreaterole rolcreatedb rolcanlogin rolreplication"
            + " rolbypassrls rolconnlimit rolpassword rolvaliduntil",
        Role.oid(role.name()),
        role.name(),
        role.is(Attribute.SUPERUSER),
        role.is(Attribute.INHERIT),
        role.is(Attribute.CREATEROLE),
        role.is(Attribute.CREATEDB),
        role.is(Attribute.LOGIN),
        role.is(Attribute.REPLICATION),
        role.is(Attribute.BYPASSRLS),
        role.login().connections(),
        password,
        role.login().validUntil());
  }

  private static void user(Rows rows, Role role, @Nullable String password) {
    if (role.is(Attribute.LOGIN)) {
      rows.add(
          "usename usesysid usecreatedb usesuper userepl usebypassrls passwd valuntil useconfig",
          role.name(),
          Role.oid(role.name()),
          role.is(Attribute.CREATEDB),
          role.is(Attribute.SUPERUSER),
          role.is(Attribute.REPLICATION),
          role.is(Attribute.BYPASSRLS),
          password,
          role.login().validUntil(),
          config(role.settingsIn(Role.ALL_DATABASES)));
    }
  }

  private static @Nullable List<String> config(Map<String, String> settings) {
    return settings.isEmpty()
        ? null
        : settings.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
  }

  private static void settings(Rows rows, long database, long role, Map<String, String> settings) {
    if (!settings.isEmpty()) {
      rows.add("setdatabase setrole setconfig", database, role, config(settings));
    }
  }

  private static void databaseSettings(Rows rows) {
    List<Role> roles = rows.context().rights().all();
    for (Entry database : DatabaseSettings.all(rows.schema().catalog())) {
      settings(rows, Oids.of(database), 0, DatabaseSettings.of(database).values());
      roles.forEach(
          role ->
              settings(
                  rows, Oids.of(database), Role.oid(role.name()), role.settingsIn(database.id())));
    }
  }

  private static void memberships(Rows rows, Role member) {
    for (Role.Membership each : member.memberships()) {
      rows.add(
          "oid roleid member grantor admin_option inherit_option set_option",
          Role.oid(String.join("\0", each.group(), member.name(), each.grantor())),
          Role.oid(each.group()),
          Role.oid(member.name()),
          Role.oid(each.grantor()),
          each.admin(),
          each.inherit(),
          each.set());
    }
  }

  private static void groups(Rows rows) {
    List<Role> all = rows.context().rights().all();
    for (Role group : all) {
      if (!group.is(Attribute.LOGIN)) {
        rows.add(
            "groname grosysid grolist",
            group.name(),
            Role.oid(group.name()),
            all.stream()
                .filter(
                    role ->
                        role.memberships().stream().anyMatch(m -> m.group().equals(group.name())))
                .map(role -> Role.oid(role.name()))
                .toList());
      }
    }
  }

  private static void defaults(Rows rows, Role role) {
    for (Role.Defaults each : role.defaults()) {
      boolean global = each.namespace() == Namespace.ROOT;
      if (each.database() == rows.schema().path().database()
          && each.existsIn(rows.schema().catalog())) {
        rows.add(
            "oid defaclrole defaclnamespace defaclobjtype defaclacl",
            Role.oid(role.name() + "\0" + each.namespace() + each.kind()),
            Role.oid(role.name()),
            global ? 0 : Oids.of(each.namespace()),
            each.kind() == Securable.SEQUENCE ? "S" : "" + each.kind().letter(),
            PgRoles.texts(Grants.NONE.withOwner(role.name()), each.acl()));
      }
    }
  }

  private static void dependencies(Rows rows) {
    for (Entry entry : rows.schema().entries()) {
      String catalog = Oids.catalogOf(entry.kind());
      for (String role : catalog == null ? Set.<String>of() : entry.grants().roles()) {
        rows.add(
            "dbid classid objid refclassid refobjid deptype",
            Oids.of(rows.schema().database()),
            SystemTable.named(requireNonNull(catalog)).oid(),
            Oids.of(entry),
            SystemTable.named("pg_authid").oid(),
            Role.oid(role),
            role.equals(entry.grants().owner()) ? "o" : "a");
      }
    }
  }

  private static void comments(Rows rows) {
    for (Entry entry : rows.schema().catalog().entries()) {
      boolean role = entry.kind() == EntryKind.ROLE;
      if ((role || entry.kind() == EntryKind.DATABASE)
          && entry.comments().containsKey(Entry.SELF)) {
        rows.add(
            "objoid classoid description",
            role ? Role.oid(entry.name()) : Oids.of(entry),
            SystemTable.named(role ? "pg_authid" : "pg_database").oid(),
            entry.comments().get(Entry.SELF));
      }
    }
  }

  private static void applicable(Rows rows, Role member, boolean onlyAdmin) {
    for (Role.Membership each : member.memberships()) {
      if (isEnabled(rows, member.name()) && (each.admin() || !onlyAdmin)) {
        rows.add(
            "grantee role_name is_grantable",
            member.name(),
            each.group(),
            each.admin() ? "YES" : "NO");
      }
    }
  }
}

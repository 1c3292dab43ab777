package dev.varve.sql.session;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.monitor.Incident;
import dev.varve.sql.setting.Setting;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.time.Zone;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Lets sessions into databases.
record Admission(SqlStore store) {
  /// Every script of `pg_dumpall` connects to this one. It shows the main database, read-only.
  private static final String TEMPLATE = "template1";

  private static final List<Setting<?>> RESTRICTED =
      SettingTable.all().stream()
          .filter(each -> each.is(Setting.Trait.PRIVILEGED) || each.is(Setting.Trait.IDENTITY))
          .toList();

  /// Returns the database that a name selects, or throws if the user may not connect to it.
  Entry select(String name, Caller user) {
    Catalog catalog = store.schema().catalog();
    Entry database =
        DatabaseSettings.selected(catalog, name.equals(TEMPLATE) ? Parser.DATABASE : name);
    if (!isSuperuser(user) && !new Rights(catalog, user).allows(database, Privilege.CONNECT)) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied: user "
              + Names.quote(user.user())
              + " lacks CONNECT on the database "
              + Names.quote(database.name()));
    }
    return database;
  }

  private boolean isSuperuser(Caller user) {
    return user.isAdministrator()
        || Rights.isSuperuser(store.schema().catalog(), user.accounts(), user.user());
  }

  /// Throws if a user has reached its limit of sessions.
  void requireBelowLimit(Caller user) {
    Role role = Role.stored(store.schema().catalog(), user.user());
    int limit = role == null || isSuperuser(user) ? -1 : role.login().connections();
    if (limit >= 0
        && store.activities().all().stream().filter(each -> each.user().equals(user.user())).count()
            >= limit) {
      store
          .activities()
          .incidents()
          .report(
              Incident.CONNECTION_REFUSED,
              () -> "user " + user.user() + ": its CONNECTION LIMIT is reached");
      throw new SqlException(
          SqlState.TOO_MANY_CONNECTIONS,
          "too many connections for role " + Names.quote(user.user()));
    }
  }

  /// Applies the stored settings of a user, and of the database that a name has selected.
  void configure(Settings settings, Entry database, String name, Caller user, Zone home) {
    DatabaseSettings stored = DatabaseSettings.of(database);
    Map<String, String> values = new TreeMap<>(stored.values());
    Role role = Role.stored(store.schema().catalog(), user.user());
    if (role != null) {
      values.putAll(role.settingsIn(Role.ALL_DATABASES));
      values.putAll(role.settingsIn(database.id()));
    }
    if (name.equals(TEMPLATE)) {
      values.put("default_transaction_read_only", "on");
    }
    values.entrySet().removeIf(each -> !mayBecome(user, each.getKey(), each.getValue()));
    settings.inherit(values, home);
    settings.follow(store.activities().defaults().values());
  }

  /// Throws if the client has chosen a value at login that its user could not `SET`.
  void requireAllowed(Settings settings, Caller user) {
    for (Setting<?> setting : RESTRICTED) {
      if ((setting.is(Setting.Trait.ENFORCED)
              ? settings.isSetAtLogin(setting)
              : settings.isChosen(setting))
          && !isSuperuser(user)
          && (setting.is(Setting.Trait.PRIVILEGED)
              || !mayBecome(user, setting.name(), (String) settings.get(setting)))) {
        throw new SqlException(
            SqlState.INSUFFICIENT_PRIVILEGE, "permission denied to set " + setting.name());
      }
    }
  }

  /// Returns false if a setting would make the user act as a role that it may not choose.
  private boolean mayBecome(Caller user, String setting, String value) {
    if (setting.equals(SettingTable.ROLE.name())) {
      return value.equals(SettingTable.ROLE.initial())
          || new Rights(store.schema().catalog(), user).maySet(user.user(), value)
          || isSuperuser(user);
    }
    return !setting.equals(SettingTable.SESSION_AUTHORIZATION.name())
        || value.equals(user.user())
        || isSuperuser(user);
  }
}

package dev.varve.sql.ddl;

import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.setting.Setting;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Locale;
import java.util.Map;

/// Executes `ALTER DATABASE ... SET` and `RESET`. As at login, any name means the only database.
record AlterDatabase(DdlContext ddl) {
  void apply(CatalogCommand.SetDatabase command) {
    Privileges.requireAdministrator(ddl.statement(), "change the settings of the database");
    DatabaseSettings old = DatabaseSettings.of(ddl.schema().catalog());
    DatabaseSettings changed =
        command.setting() == null
            ? new DatabaseSettings(Map.of(), old.keepsUtc())
            : change(old, command.setting().text(), command);
    ddl.editor().lockDatabaseSettings();
    ddl.editor().set(ddl.schema().with(changed.entry()));
  }

  /// Checks the result as a new session would read it.
  private static DatabaseSettings change(
      DatabaseSettings old, String name, CatalogCommand.SetDatabase command) {
    Setting<?> setting = SettingTable.find(name);
    if (setting != null && setting.is(Setting.Trait.TRANSACTION_MODE)) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          name + " belongs to a transaction; set default_" + name);
    }
    String key = setting == null ? name.toLowerCase(Locale.ROOT) : setting.name();
    Settings trial = new Settings();
    old.values().forEach(trial::start);
    if (command.values() == null) {
      trial.set(key, (String) null, false);
      return old.with(key, null);
    }
    trial.set(key, command.values(), false);
    return old.with(key, trial.show(key));
  }
}

package dev.varve.sql.ddl;

import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.monitor.Supervisor;
import dev.varve.sql.setting.Setting;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Changes the settings of a database. A name selects it as at login.
record AlterDatabase(DdlContext ddl) {
  void apply(CatalogCommand.SetDatabase command) {
    Entry entry = lock(ddl, command.name());
    Privileges.requireOwner(ddl.statement(), entry);
    Setting<?> setting =
        command.setting() == null ? null : SettingTable.find(command.setting().text());
    if (setting != null && setting.is(Setting.Trait.IDENTITY)) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE, "a database cannot set " + setting.name());
    }
    DatabaseSettings old = (DatabaseSettings) entry.definition();
    Map<String, String> values = new TreeMap<>(old.values());
    if (setting == SettingTable.TIME_ZONE) {
      values.remove(SettingTable.ENFORCE_TIME_ZONE.name()); // It was meant for the former zone.
    }
    ddl.editor().set(ddl.schema().with(entry.with(old.with(changed(ddl, values, command)))));
  }

  /// Returns the entry of a database, and first creates that of the main one if it is missing.
  static Entry lock(DdlContext ddl, Name name) {
    Entry selected = DatabaseSettings.selected(ddl.schema().catalog(), name.text());
    if (selected.id() != DatabaseSettings.ID) {
      return selected;
    }
    ddl.editor().lockDatabaseSettings();
    if (ddl.schema().catalog().find(DatabaseSettings.ID) == null) {
      ddl.editor().set(ddl.schema().with(DatabaseSettings.NONE.entry()));
    }
    return ddl.schema().entry(DatabaseSettings.ID);
  }

  /// Runs `ALTER SYSTEM`, whose values are kept with the main database.
  void applyToSystem(CatalogCommand.SetDatabase command) {
    Privileges.requireAdministrator(ddl.statement(), "run ALTER SYSTEM");
    Entry main = lock(ddl, command.name());
    Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    if (command.setting() != null) {
      String name = command.setting().text().toLowerCase(Locale.ROOT);
      String text = command.values() == null ? null : String.join(", ", command.values());
      Setting<?> setting = SettingTable.find(name);
      Supervisor server = ddl.statement().session().activities().supervisor();
      values.putAll(DatabaseSettings.of(main).system());
      // A server's setting can also be reset without the server.
      boolean removed = values.remove(name) != null && text == null;
      if (removed || (server != null && server.owns(name, text))) {
        values.compute(name, (_, _) -> text);
      } else if (setting != null && !Settings.hasSystemDefault(setting)) {
        throw new SqlException(
            SqlState.CANT_CHANGE_RUNTIME_PARAM,
            "parameter " + Names.quote(name) + " cannot be changed");
      } else {
        values.putAll(changed(ddl, Map.of(), command));
      }
    }
    ddl.editor().set(ddl.schema().with(main.with(DatabaseSettings.of(main).withSystem(values))));
  }

  /// Applies a change to stored settings, and checks the result as a new session would read it.
  static Map<String, String> changed(
      DdlContext ddl, Map<String, String> old, CatalogCommand.SetDatabase command) {
    if (command.setting() == null) {
      Map<String, String> kept = new TreeMap<>(old);
      kept.keySet()
          .removeIf(each ->
              ddl.statement().caller().isAdministrator()
                  || Stream.ofNullable(SettingTable.find(each))
                      .noneMatch(known -> known.is(Setting.Trait.ENFORCED)));
      return kept;
    }
    String name = command.setting().text();
    Setting<?> setting = SettingTable.find(name);
    if (setting != null && setting.is(Setting.Trait.TRANSACTION_MODE)) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          name + " belongs to a transaction; set default_" + name);
    }
    if (setting != null && setting.is(Setting.Trait.PRIVILEGED)) {
      Privileges.requireAdministrator(ddl.statement(), "set " + setting.name());
    }
    String key = setting == null ? name.toLowerCase(Locale.ROOT) : setting.name();
    Settings trial = Settings.ofServer();
    old.forEach(trial::start);
    Map<String, String> values = new TreeMap<>(old);
    if (command.values() == null) {
      trial.set(key, (String) null, false);
      values.remove(key);
    } else {
      trial.set(key, command.values(), false);
      values.put(key, trial.show(key));
    }
    return values;
  }
}

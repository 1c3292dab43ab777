package dev.varve.sql.session;

import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.setting.Setting;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlType;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes `SET`, `RESET` and the `SHOW` of a setting. They need no database, so a node that
/// cannot open a session runs them too.
public record SettingStatements(Settings settings) {
  /// Executes a statement, or returns null if it is of another kind.
  public @Nullable SqlResult execute(Statement statement) {
    switch (statement) {
      case Statement.SetOption set -> set(set.name().text(), set.values(), set.local());
      case Statement.Reset reset -> reset(reset.name());
      case Statement.SetTransaction set -> apply(set.modes());
      case Statement.Show show -> {
        return show(show.subject().text());
      }
      default -> {
        return null;
      }
    }
    return FixedResult.count(0);
  }

  void apply(List<Statement.Mode> modes) {
    modes.forEach(mode -> settings.set(mode.setting(), mode.value(), false));
  }

  private void reset(@Nullable Name name) {
    if (name == null) {
      settings.resetAll();
    } else {
      set(name.text(), null, false);
    }
  }

  private void set(String name, @Nullable List<String> values, boolean local) {
    if (values == null) {
      settings.set(name, (String) null, local);
    } else {
      settings.set(name, values, local);
    }
  }

  private @Nullable SqlResult show(String name) {
    if (name.equals("all")) {
      return SqlResult.of(
          List.of(column("name"), column("setting"), column("description")),
          settings.showAll().entrySet().stream()
              .map(each -> new Object[] {each.getKey(), each.getValue(), null})
              .toList());
    }
    String value = settings.find(name);
    Setting<?> setting = SettingTable.find(name);
    return value == null
        ? null
        : SqlResult.of(
            List.of(column(setting == null ? name : setting.name())),
            Collections.singletonList(new Object[] {value}));
  }

  private static ResultColumn column(String name) {
    return new ResultColumn(name, SqlType.TEXT, "", true);
  }
}

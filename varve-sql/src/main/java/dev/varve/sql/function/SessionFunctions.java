package dev.varve.sql.function;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.setting.Settings;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import org.jspecify.annotations.Nullable;

/// The functions that read and change the session's settings.
final class SessionFunctions {
  private SessionFunctions() {}

  static void addTo(Builtins table) {
    table.add("current_setting(text, boolean?) text", SessionFunctions::read, STABLE);
    table.add(
        "set_config(text, text, boolean) text", SessionFunctions::set, VOLATILE, ACCEPTS_NULL);
  }

  private static @Nullable Object read(Arguments a) {
    Settings settings = a.context().settings();
    boolean missingIsNull = a.count() > 1 && (Boolean) a.get(1);
    return missingIsNull ? settings.find(a.text(0)) : settings.show(a.text(0));
  }

  private static Object set(Arguments a) {
    if (a.values()[0] == null) {
      throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "set_config needs a setting's name");
    }
    Settings settings = a.context().settings();
    settings.set(a.text(0), (String) a.values()[1], Boolean.TRUE.equals(a.values()[2]));
    return settings.show(a.text(0));
  }
}

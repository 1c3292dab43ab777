package dev.varve.sql.function.state;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.SIDE_EFFECT;
import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.txn.AdvisoryLocks;
import dev.varve.sql.type.PgHash;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The functions that read and change the session's settings, and take its advisory locks.
public final class SessionFunctions {
  /// The result of a function that has none.
  public static final String VOID = "";

  private SessionFunctions() {}

  static void addTo(Builtins table) {
    table.add("current_setting(text, boolean?) text", SessionFunctions::read, STABLE);
    table.add(
        "set_config(text, text, boolean) text",
        SessionFunctions::set,
        VOLATILE,
        SIDE_EFFECT,
        ACCEPTS_NULL);
    table.add("hashtext(text) integer", a -> (long) PgHash.ofText(a.text(0)));
    for (String key : List.of("(bigint)", "(integer, integer)")) {
      addAdvisoryLocks(table, key, false);
      addAdvisoryLocks(table, "_shared" + key, true);
    }
    table.add(
        "pg_advisory_unlock_all() void",
        a -> {
          a.context().advisoryLocks().unlockAll();
          return VOID;
        },
        VOLATILE,
        SIDE_EFFECT);
  }

  private static void addAdvisoryLocks(Builtins table, String suffix, boolean shared) {
    for (String name : List.of("advisory_lock", "advisory_xact_lock")) {
      boolean forTransaction = name.contains("xact");
      table.add(
          "pg_" + name + suffix + " void",
          a -> {
            var _ = a.context().advisoryLocks().lock(request(a, shared), forTransaction, true);
            return VOID;
          },
          VOLATILE,
          SIDE_EFFECT);
      table.add(
          "pg_try_" + name + suffix + " boolean",
          a -> a.context().advisoryLocks().lock(request(a, shared), forTransaction, false),
          VOLATILE,
          SIDE_EFFECT);
    }
    table.add(
        "pg_advisory_unlock" + suffix + " boolean", a -> unlock(a, shared), VOLATILE, SIDE_EFFECT);
  }

  private static AdvisoryLocks.Request request(Arguments a, boolean shared) {
    boolean pair = a.count() == 2;
    long key = pair ? a.integer(0) << 32 | (a.integer(1) & 0xFFFF_FFFFL) : a.integer(0);
    return new AdvisoryLocks.Request(key, pair, shared);
  }

  private static boolean unlock(Arguments a, boolean shared) {
    boolean held = a.context().advisoryLocks().unlock(request(a, shared));
    if (!held) {
      a.context()
          .notice(Notice.warning(SqlState.WARNING, "this session does not hold the advisory lock"));
    }
    return held;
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

package dev.varve.sql.function.state;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.SIDE_EFFECT;
import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.catalog.Rights;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.txn.Activities;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.network.Inet;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The functions about sessions, transactions and notifications.
public final class ActivityFunctions {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private ActivityFunctions() {}

  static void addTo(Builtins table) {
    table.add("pg_backend_pid() integer", a -> (long) self(a).pid(), STABLE);
    table.add("pg_export_snapshot() text", a -> a.context().session().exportSnapshot(), VOLATILE);
    table.add(
        "pg_cancel_backend(integer) boolean",
        a -> signal(a, Activity::cancel),
        VOLATILE,
        SIDE_EFFECT);
    table.add(
        "pg_terminate_backend(integer, bigint?) boolean",
        ActivityFunctions::terminate,
        VOLATILE,
        SIDE_EFFECT);
    table.add(
        "pg_blocking_pids(integer) integer[]",
        a ->
            ArrayValue.of(
                SqlType.INTEGER,
                all(a).blockers(a.integer(0)).stream().map(each -> (long) each.pid()).toArray()),
        VOLATILE);
    table.add("pg_conf_load_time() timestamptz", a -> all(a).defaults().loaded(), STABLE);
    table.add("pg_postmaster_start_time() timestamptz", a -> all(a).started(), STABLE);
    table.add(
        "pg_isolation_test_session_is_blocked(integer, integer[]) boolean",
        a ->
            all(a).blockers(a.integer(0)).stream()
                .anyMatch(each -> a.array(1).elements().contains((long) each.pid())),
        VOLATILE);
    table.add("current_query() text", a -> self(a).query(), VOLATILE);
    addEnd(table, "client", Activity::client);
    addEnd(table, "server", Activity::server);
    TransactionFunctions.addTo(table);
    table.add(
        "pg_notify(text, text) void",
        ActivityFunctions::send,
        VOLATILE,
        ScalarFunction.Trait.TRANSACTIONAL,
        ACCEPTS_NULL);
    table.add(
        "pg_listening_channels() text",
        TableFunction.values(a -> a.context().session().channels().of(self(a)).iterator()),
        STABLE);
    table.add(
        "pg_notification_queue_usage() double",
        a -> a.context().session().channels().usage(),
        VOLATILE);
    table.add("pg_sleep(double) void", a -> sleep(a, a.number(0)), VOLATILE);
    table.add(
        "pg_sleep_for(interval) void",
        a -> {
          Interval time = (Interval) a.get(0);
          return sleep(a, (time.months() * 30.0 + time.days()) * 86_400 + time.micros() / 1e6);
        },
        VOLATILE);
    table.add(
        "pg_sleep_until(timestamptz) void",
        a -> sleep(a, Duration.between(Instant.now(), (Instant) a.get(0)).toMillis() / 1e3),
        VOLATILE);
  }

  private static Activity self(Arguments a) {
    return a.context().session().activity();
  }

  private static Activities all(Arguments a) {
    return a.context().session().activities();
  }

  private static void addEnd(
      Builtins table, String end, Function<Activity, @Nullable InetSocketAddress> address) {
    // An unresolved address stands for a Unix socket.
    Function<Arguments, Optional<InetSocketAddress>> tcp =
        a -> Optional.ofNullable(address.apply(self(a))).filter(at -> !at.isUnresolved());
    table.add("inet_" + end + "_addr() inet", a -> tcp.apply(a).map(Inet::of).orElse(null), STABLE);
    table.add(
        "inet_" + end + "_port() integer",
        a -> tcp.apply(a).map(at -> (long) at.getPort()).orElse(null),
        STABLE);
  }

  private static boolean signal(Arguments a, Consumer<Activity> action) {
    Activity target = all(a).find(a.integer(0));
    if (target == null) {
      a.context()
          .notice(
              Notice.warning(SqlState.WARNING, "no session has the process id " + a.integer(0)));
      return false;
    }
    requireMaySignal(a.context(), target);
    action.accept(target);
    a.context().checkCancelled();
    return true;
  }

  /// Throws unless the caller may cancel or end a session.
  public static void requireMaySignal(FunctionContext context, Activity target) {
    Rights rights = context.rights();
    String user = context.caller().user();
    if (!rights.isSuperuser(user)
        && (rights.isSuperuser(target.user())
            || !(rights.actsFor(user, target.user())
                || rights.isInBuiltIn(user, "pg_signal_backend")))) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied: the session belongs to " + Names.quote(target.user()));
    }
  }

  private static boolean terminate(Arguments a) {
    long millis = a.count() > 1 ? a.integer(1) : 0;
    if (millis < 0) {
      throw new SqlException(
          SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "the timeout must not be negative");
    }
    SqlException reason =
        new SqlException(
            SqlState.ADMIN_SHUTDOWN, "terminating connection due to administrator command");
    return signal(a, target -> target.terminate(reason))
        && (millis == 0
            || await(a.context(), millis / 1e3, () -> all(a).find(a.integer(0)) == null));
  }

  private static Object sleep(Arguments a, double seconds) {
    var _ = await(a.context(), seconds, () -> false);
    return SessionFunctions.VOID;
  }

  /// Waits for a condition, and returns whether it came true in time.
  public static boolean await(FunctionContext context, double seconds, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      context.checkCancelled();
      long left = (long) (seconds * 1e9 - (double) (System.nanoTime() - start));
      if (left <= 0) {
        return false;
      }
      try {
        Thread.sleep(Duration.ofNanos(Math.min(left, POLL_NANOS)));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new SqlException(SqlState.QUERY_CANCELED, "interrupted while sleeping", e);
      }
    }
    return true;
  }

  private static Object send(Arguments a) {
    a.context()
        .session()
        .signals()
        .send(Objects.toString(a.values()[0], ""), Objects.toString(a.values()[1], ""));
    return SessionFunctions.VOID;
  }
}

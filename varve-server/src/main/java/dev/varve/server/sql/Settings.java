package dev.varve.server.sql;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The run-time settings of one connection, under PostgreSQL's names.
public final class Settings {
  /// The settings that the SQL session itself holds.
  static final Set<String> OF_SESSION =
      Set.of(
          "statement_timeout",
          "lock_timeout",
          "ef_search",
          "default_transaction_isolation",
          "default_transaction_read_only");

  private static final int COUNT_MAX = 256;
  private static final int LENGTH_MAX = 4096;
  private static final String IDLE_TIMEOUT = "idle_in_transaction_session_timeout";

  /// @param accepted the values that may be set; null if there are none
  /// @param fixed whether all accepted values mean the same as the default
  private record Definition(
      String name, String initial, @Nullable Pattern accepted, boolean fixed) {}

  private static final Map<String, Definition> DEFINITIONS =
      new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  static {
    define("application_name", "", ".*");
    define("statement_timeout", "0", ".*");
    define("lock_timeout", Interrupts.LOCK_TIMEOUT_MILLIS + "ms", ".*");
    define("ef_search", "0", ".*");
    define(IDLE_TIMEOUT, "0", "\\d{1,9} ?(ms|s|min|h|d)?");
    define(
        "default_transaction_isolation",
        "read committed",
        "read (un)?committed|repeatable read|serializable");
    define("default_transaction_read_only", "off", "on|off|true|false");
    // Varve sends no notices.
    define("client_min_messages", "notice", "debug[1-5]?|log|notice|warning|error");
    fix("client_encoding", "UTF8", "'?(utf-?8|unicode|sql_ascii)'?");
    fix("DateStyle", "ISO, MDY", "iso(, ?[dmy]{3})?");
    fix("IntervalStyle", "postgres", "postgres");
    fix("TimeZone", "UTC", "(etc/)?(utc|gmt)|z|[+-]?00?(:00)?");
    fix("search_path", "public", "(.*, ?)?\"?public\"?(,.*)?");
    fix("standard_conforming_strings", "on", "on|true");
    fix("extra_float_digits", "1", "[123]");
    fix("bytea_output", "hex", "hex");
    fix("server_version", "15.0", null);
    fix("server_version_num", "150000", null);
    fix("server_encoding", "UTF8", null);
    fix("integer_datetimes", "on", null);
    fix("max_identifier_length", Integer.toString(Parser.MAX_NAME_LENGTH), null);
    fix("max_index_keys", "32", null);
  }

  private final Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  /// The values to which `RESET` returns.
  private final Map<String, String> initial = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  /// The values that return when the transaction ends.
  private final Map<String, String> shadowed = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  private final BiConsumer<String, String> session;
  private long idleTimeoutMillis;
  private int version;

  /// @param session applies one of [#OF_SESSION], or throws
  Settings(BiConsumer<String, String> session) {
    this.session = session;
    DEFINITIONS.values().forEach(each -> initial.put(each.name(), each.initial()));
    values.putAll(initial);
  }

  private static void define(String name, String initial, String accepted) {
    DEFINITIONS.put(
        name, new Definition(name, initial, Pattern.compile("(?is)" + accepted), false));
  }

  private static void fix(String name, String initial, @Nullable String accepted) {
    DEFINITIONS.put(
        name,
        new Definition(
            name, initial, accepted == null ? null : Pattern.compile("(?i)" + accepted), true));
  }

  /// Applies a parameter of the startup message. Drivers send their own time zone there, and then
  /// follow the one that the server reports.
  public void start(String name, String value) {
    if (!name.equalsIgnoreCase("TimeZone")) {
      set(name, value, false);
      initial.put(name, requireNonNull(values.get(name)));
    }
  }

  /// Sets a value; null restores the initial one. A name with a dot is the application's own.
  void set(String name, @Nullable String given, boolean local) {
    String value = validate(name, given == null ? initial.getOrDefault(name, "") : given);
    if (OF_SESSION.contains(name.toLowerCase(Locale.ROOT))) {
      session.accept(name.toLowerCase(Locale.ROOT), value);
    }
    if (name.equalsIgnoreCase(IDLE_TIMEOUT)) {
      Interval limit = Interval.parse(value.strip().matches("\\d+") ? value.strip() + "ms" : value);
      idleTimeoutMillis = limit.wholeDays() * 86_400_000 + limit.microsOfDay() / 1000;
    }
    if (local) {
      shadowed.putIfAbsent(name, values.getOrDefault(name, ""));
    } else {
      shadowed.remove(name);
    }
    values.put(name, value);
    version++;
  }

  private String validate(String name, String value) {
    if (value.length() > LENGTH_MAX || (values.size() >= COUNT_MAX && !values.containsKey(name))) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a connection has at most " + COUNT_MAX + " settings of " + LENGTH_MAX + " characters");
    }
    Definition definition = DEFINITIONS.get(name);
    if (definition == null) {
      if (!name.contains(".")) {
        throw new SqlException(
            SqlState.UNDEFINED_OBJECT,
            "unknown setting " + Names.quote(name) + Names.suggest(name, DEFINITIONS.keySet()));
      }
      return value;
    }
    if (definition.accepted() == null || !definition.accepted().matcher(value).matches()) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          definition.name()
              + " cannot be "
              + Values.describe(value)
              + (definition.fixed() ? "; it is always " + definition.initial() : ""));
    }
    return definition.fixed() ? definition.initial() : value;
  }

  void resetAll() {
    values.keySet().retainAll(initial.keySet());
    shadowed.clear();
    initial.forEach(
        (name, value) -> {
          if (!value.equals(values.get(name))) {
            set(name, value, false);
          }
        });
  }

  /// Undoes `SET LOCAL`.
  void endTransaction() {
    if (!shadowed.isEmpty()) {
      Map.copyOf(shadowed).forEach((name, value) -> set(name, value, false));
    }
  }

  /// Returns all values. Names ignore case.
  public Map<String, String> values() {
    return Collections.unmodifiableMap(values);
  }

  /// Returns a number that changes with any value.
  public int version() {
    return version;
  }

  /// Returns how long an open transaction may wait for the client; 0 means no limit.
  public long idleTimeoutMillis() {
    return idleTimeoutMillis;
  }
}

package dev.varve.server.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.varve.kv.UsageException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A server setting. `docs/reference/server-settings.md` describes each one.
public enum Setting {
  BIND(Kind.TEXT, "127.0.0.1"),
  PORT(Kind.PORT_OR_OFF, "6379"),
  HTTP_PORT(Kind.OPTIONAL_PORT, "auto"),
  HTTP_HOSTS(Kind.TEXT, ""),
  PG_PORT(Kind.PORT_OR_OFF, "off"),
  PG_VERSION(Kind.VERSION, "auto"),
  SOCKET(Kind.TEXT, ""),
  PG_SOCKET_DIR(Kind.TEXT, ""),
  SOCKET_MODE(Kind.MODE, "600"),
  PASSWORD(Kind.TEXT, ""),
  PASSWORD_ITERATIONS(Kind.COUNT, "600000"),
  SCRAM_ITERATIONS(Kind.ITERATIONS, "16384"),
  RESET_DEFAULT_USER(Kind.BOOLEAN, "false"),
  LOGIN_ATTEMPTS(Kind.COUNT, "10"),
  LOGIN_TIMEOUT(Kind.DURATION, "10s"),
  TLS_CERT(Kind.TEXT, ""),
  TLS_KEY(Kind.TEXT, ""),
  AUDIT_FILE(Kind.TEXT, ""),
  AUDIT_FILE_SIZE(Kind.BYTES, "16MiB"),
  AUDIT_FILES(Kind.COUNT, "5"),
  MAX_CLIENTS(Kind.COUNT, Long.toString(Math.min(20_000, Runtime.getRuntime().maxMemory() >> 14))),
  MAX_SQL_CLIENTS(
      Kind.COUNT, Long.toString(Math.clamp(Runtime.getRuntime().maxMemory() >> 20, 16, 1000))),
  MAX_REQUEST(Kind.BYTES, heapShare(32)),
  MAX_UPLOAD(Kind.BYTES, "4GiB"),
  WRITE_MAX_SIZE(Kind.LIMIT, "0"),
  SQL_FILES_DIR(Kind.TEXT, ""),
  MAX_CLIENT_BUFFER(Kind.BYTES, heapShare(16)),
  MAX_TOTAL_BUFFER(Kind.BYTES, heapShare(4)),
  MAX_MULTI_COMMANDS(Kind.COUNT, "1000000"),
  SCRIPT_TIMEOUT(Kind.DURATION, "10s"),
  SCRIPT_MEMORY(Kind.BYTES, heapShare(8)),
  BUSY_REPLY_THRESHOLD(Kind.COUNT, "5000"),
  IDLE_TIMEOUT(Kind.DURATION, "0"),
  SLOWLOG_LOG_SLOWER_THAN(Kind.INTEGER, "10000"),
  SLOWLOG_MAX_LEN(Kind.LENGTH, "128"),
  MASTERUSER(Kind.TEXT, ""),
  MASTERAUTH(Kind.TEXT, ""),
  TLS_REPLICATION(Kind.BOOLEAN, "false"),
  TLS_CA_CERT_FILE(Kind.TEXT, ""),
  TLS_CLIENT_CERT_FILE(Kind.TEXT, ""),
  TLS_CLIENT_KEY_FILE(Kind.TEXT, ""),
  BACKUP_DIR(Kind.TEXT, ""),
  BACKUP_INTERVAL(Kind.DURATION, "0"),
  BACKUP_KEEP(Kind.COUNT, "7"),
  BACKUP_SHARDS(Kind.BOOLEAN, "false"),
  ARCHIVE_INTERVAL(Kind.DURATION, "0"),
  VERIFY_INTERVAL(Kind.DURATION, "7d"),
  VERIFY_RATE(Kind.BYTES, "16MiB"),
  MAXMEMORY(Kind.LIMIT, "0"),
  MAXMEMORY_POLICY(Kind.POLICY, "noeviction"),
  NOTIFY_KEYSPACE_EVENTS(Kind.EVENTS, ""),
  TRACKING_TABLE_MAX_KEYS(Kind.NATURAL, "1000000"),
  LATENCY_MONITOR_THRESHOLD(Kind.NATURAL, "0"),
  STREAM_NODE_MAX_ENTRIES(Kind.COUNT, "100"),
  S3_ENDPOINT(Kind.TEXT, ""),
  S3_REGION(Kind.TEXT, ""),
  S3_ACCESS_KEY_ID(Kind.TEXT, ""),
  S3_SECRET_ACCESS_KEY(Kind.TEXT, ""),
  S3_CREDENTIALS_FILE(Kind.TEXT, ""),
  S3_INSTANCE_METADATA(Kind.BOOLEAN, "false"),
  RESERVED_CLIENTS(Kind.LENGTH, "3"),
  TCP_KEEPALIVE(Kind.DURATION, "60"),
  TLS_CLIENT_CA(Kind.TEXT, ""),
  TLS_AUTH_CLIENTS(Kind.BOOLEAN, "false"),
  DATABASE(Kind.TEXT, "");

  /// The classes of keyspace events that `A` stands for. JSON commands have the class of modules,
  /// `d`.
  public static final String COMMON_EVENTS = "g$lshzxetd";

  private static final String ALL_EVENTS = COMMON_EVENTS + "nKEm";

  /// The syntax and range of a value.
  private enum Kind {
    TEXT("text", 0, 0),
    BOOLEAN("true or false", 0, 1),
    MODE("permissions in octal, such as 600 or 660", 0, 0777),
    OPTIONAL_PORT("auto, auto:PORT, off or a port from 0 to 65535", 0, 65_535),
    PORT_OR_OFF("off or a port from 0 to 65535", 0, 65_535),
    VERSION("auto or a version from 15 to 18", 15, 18),
    ITERATIONS("an integer from 0 to 9999999", 0, 9_999_999),
    COUNT("a positive integer", 1, Integer.MAX_VALUE),
    LENGTH("an integer from 0 to 10000", 0, 10_000),
    INTEGER("an integer of at least -1", -1, Integer.MAX_VALUE),
    NATURAL("an integer of at least 0", 0, Integer.MAX_VALUE),
    LIMIT("0 or a size such as 100mb or 2GiB", 0, Long.MAX_VALUE),
    POLICY("one of " + String.join(", ", EvictionPolicy.labels()), 0, Integer.MAX_VALUE),
    EVENTS("letters out of A" + ALL_EVENTS, 0, 0),
    BYTES("a size of at least 1KiB, such as 64MiB", 1024, 1L << 50),
    DURATION("a duration such as 30s, 15m, 12h or 7d", 0, TimeUnit.DAYS.toMillis(36_500));

    private final String expected;
    private final long min;
    private final long max;

    Kind(String expected, long min, long max) {
      this.expected = expected;
      this.min = min;
      this.max = max;
    }
  }

  private final Kind kind;
  private final String defaultText;

  Setting(Kind kind, String defaultText) {
    this.kind = kind;
    this.defaultText = defaultText;
  }

  private static String heapShare(int divisor) {
    return Long.toString(Runtime.getRuntime().maxMemory() / divisor);
  }

  /// Returns the name used in files, flags and `CONFIG`.
  public String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static Optional<Setting> find(String key) {
    return Arrays.stream(values()).filter(setting -> setting.key().equals(key)).findFirst();
  }

  /// Returns whether `CONFIG SET` may change it.
  public boolean isDynamic() {
    return switch (this) {
      case MAX_CLIENTS,
          MAX_SQL_CLIENTS,
          RESERVED_CLIENTS,
          TCP_KEEPALIVE,
          SCRIPT_TIMEOUT,
          SCRIPT_MEMORY,
          BUSY_REPLY_THRESHOLD,
          MASTERUSER,
          MASTERAUTH,
          TLS_REPLICATION,
          MAX_MULTI_COMMANDS,
          IDLE_TIMEOUT,
          MAXMEMORY,
          MAXMEMORY_POLICY,
          NOTIFY_KEYSPACE_EVENTS,
          TRACKING_TABLE_MAX_KEYS,
          LATENCY_MONITOR_THRESHOLD,
          STREAM_NODE_MAX_ENTRIES,
          SLOWLOG_LOG_SLOWER_THAN,
          SLOWLOG_MAX_LEN ->
          true;
      default -> false;
    };
  }

  /// Returns whether its value is never shown or logged.
  public boolean isSecret() {
    return this == PASSWORD || this == MASTERAUTH || this == S3_SECRET_ACCESS_KEY;
  }

  String defaultText() {
    return defaultText;
  }

  /// Validates a value and returns its number: bytes, milliseconds, or 1 for true.
  long parse(String text) {
    try {
      long value = number(text);
      if (value < kind.min || value > kind.max) {
        throw invalid(text);
      }
      return value;
    } catch (ConfigException | IllegalArgumentException e) {
      throw invalid(text);
    }
  }

  private long number(String text) {
    return switch (kind) {
      case TEXT -> 0;
      case BOOLEAN -> typed(text).getBoolean(key()) ? 1 : 0;
      case MODE -> Long.parseLong(text, 8);
      case COUNT, LENGTH, INTEGER, ITERATIONS, NATURAL -> Long.parseLong(text);
      case VERSION -> text.equals("auto") ? kind.min : Long.parseLong(text);
      case PORT_OR_OFF -> text.equals("off") ? 0 : Long.parseLong(text);
      case OPTIONAL_PORT ->
          text.matches("auto|off") ? 0 : Long.parseLong(text.replaceFirst("^auto:", ""));
      case LIMIT -> typed(withRedisUnit(text)).getBytes(key());
      case POLICY -> EvictionPolicy.labels().indexOf(text.toLowerCase(Locale.ROOT));
      case EVENTS ->
          text.chars().allMatch(each -> each == 'A' || ALL_EVENTS.indexOf(each) >= 0) ? 0 : -1;
      case BYTES -> typed(text).getBytes(key());
      case DURATION ->
          typed(text.matches("[\\d.]+") ? text + "s" : text)
              .getDuration(key(), TimeUnit.MILLISECONDS);
    };
  }

  /// In Redis, `mb` is a power of two and `m` a power of ten, in either case.
  private static String withRedisUnit(String text) {
    String upper = text.toUpperCase(Locale.ROOT);
    if (upper.matches("\\d+[KMG]B")) {
      return upper.replace("B", "iB");
    }
    return upper.matches("\\d+[KMG]") ? upper.replace('K', 'k') + "B" : text;
  }

  /// Returns a valid value as `CONFIG GET` shows it.
  public String normalize(String text) {
    return switch (kind) {
      case LIMIT -> Long.toString(number(text));
      case POLICY -> text.toLowerCase(Locale.ROOT);
      case EVENTS -> {
        String given = text.replace("A", COMMON_EVENTS);
        StringBuilder ordered = new StringBuilder();
        ALL_EVENTS
            .chars()
            .filter(each -> given.indexOf(each) >= 0)
            .forEach(ordered::appendCodePoint);
        yield ordered.toString().replace(COMMON_EVENTS, "A");
      }
      default -> text;
    };
  }

  private Config typed(String text) {
    return ConfigFactory.parseMap(Map.of(key(), text));
  }

  private UsageException invalid(String text) {
    return new UsageException(key() + " must be " + kind.expected + ", not '" + text + "'");
  }
}

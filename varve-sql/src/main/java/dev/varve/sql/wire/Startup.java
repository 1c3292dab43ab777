package dev.varve.sql.wire;

import dev.varve.sql.setting.LoginOptions;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.time.Zone;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The parameters of a connection's startup message.
public final class Startup {
  /// The codes that other first messages have in place of a version.
  public static final int CANCEL_REQUEST = 80_877_102;

  public static final int TLS_REQUEST = 80_877_103;
  public static final int GSS_REQUEST = 80_877_104;

  private static final int VERSION = 3;
  private static final int MINOR_MAX = 2;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final int minor;
  private final Map<String, String> parameters = new LinkedHashMap<>();

  /// Reads the rest of a startup message, and tells a newer client which version it gets.
  public Startup(int version, MessageReader in, MessageWriter out) throws FatalException {

    if (version >>> 16 != VERSION) {
      throw new FatalException(
          SqlState.FEATURE_NOT_SUPPORTED, "this port speaks version 3 of the PostgreSQL protocol");
    }
    for (String name = in.string(); !name.isEmpty(); name = in.string()) {
      parameters.put(name, in.string());
    }
    List<String> extensions =
        parameters.keySet().stream().filter(name -> name.startsWith("_pq_.")).toList();
    minor = Math.min(version & 0xFFFF, MINOR_MAX);
    if (minor != (version & 0xFFFF) || !extensions.isEmpty()) {
      out.begin('v').int32(VERSION << 16 | minor).int32(extensions.size());
      extensions.forEach(out::string);
      extensions.forEach(parameters::remove);
      out.end();
    }
  }

  /// Returns the process id and a new secret, which a cancel request must present. Version 3.2 has
  /// a longer secret.
  public byte[] cancelKey(int pid) {
    byte[] key = new byte[Integer.BYTES + (minor < 2 ? 4 : 32)];
    RANDOM.nextBytes(key);
    return ByteBuffer.wrap(key).putInt(pid).array();
  }

  /// Returns the name of the user.
  public String user() {
    return parameters.getOrDefault("user", "");
  }

  /// Returns the name of the database, which by default is the user's.
  public String database() {
    return parameters.getOrDefault("database", user());
  }

  /// Returns whether the client asks for a replication connection.
  public boolean replicates() {
    return "database".equalsIgnoreCase(parameters.get("replication"));
  }

  /// Applies the remaining parameters.
  public void configure(Settings settings) {
    parameters.forEach(
        (name, value) -> {
          switch (name) {
            case "user", "database" -> {}
            case "replication" -> {
              if (!value.matches("(?i)false|off|no|0|database")) {
                throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "physical replication is not supported; use replication=database");
              }
            }
            case "options" -> LoginOptions.apply(value, settings);
            case "TimeZone", "timezone" -> offerZone(value, settings);
            default -> settings.start(name, value);
          }
        });
  }

  /// Drivers send their own zone and then follow the one that the server reports, so a zone that
  /// this JDK does not know is no reason to reject them.
  private static void offerZone(String name, Settings settings) {
    if (Zone.ofSetting(name) != null) {
      settings.offerZone(name);
    }
  }
}

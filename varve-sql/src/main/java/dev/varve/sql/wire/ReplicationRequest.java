package dev.varve.sql.wire;

import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A command that only a replication connection accepts.
public sealed interface ReplicationRequest {
  record Identify() implements ReplicationRequest {}

  record Create(String slot, boolean temporary, String plugin, Map<String, String> options)
      implements ReplicationRequest {}

  record Drop(String slot, boolean waits) implements ReplicationRequest {}

  record Start(String slot, long position, Map<String, String> options)
      implements ReplicationRequest {}

  /// Returns null if the text is no such command, and may be SQL.
  static @Nullable ReplicationRequest parse(String text) {
    return new Words(text).command();
  }

  /// The parser. SQL's tokens would split a position.
  final class Words {
    /// PostgreSQL cuts a longer name, and clients rely on that.
    private static final int NAME_LENGTH_MAX = 63;

    private static final Pattern TOKEN =
        Pattern.compile("\\s*+([\\w$/]++|(?:\"[^\"]*+\")++|(?:'[^']*+')++|\\S|)");

    private final Matcher tokens;
    private String current = "";

    private Words(String text) {
      tokens = TOKEN.matcher(text);
      next();
    }

    private @Nullable ReplicationRequest command() {
      String verb = next().toUpperCase(Locale.ROOT);
      ReplicationRequest request =
          switch (verb) {
            case "IDENTIFY_SYSTEM" -> new Identify();
            case "CREATE_REPLICATION_SLOT" -> create();
            case "DROP_REPLICATION_SLOT" -> new Drop(name(), accept("WAIT"));
            case "START_REPLICATION" -> start();
            case "ALTER_REPLICATION_SLOT",
                "READ_REPLICATION_SLOT",
                "BASE_BACKUP",
                "TIMELINE_HISTORY",
                "UPLOAD_MANIFEST" ->
                throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, verb + " is not supported");
            default -> null;
          };
      accept(";");
      if (request != null && !current.isEmpty()) {
        throw expected("the end of the command");
      }
      return request;
    }

    private Create create() {
      String slot = name();
      boolean temporary = accept("TEMPORARY");
      requireLogical("LOGICAL");
      Create create = new Create(slot, temporary, name(), options());
      while (true) {
        switch (current.toUpperCase(Locale.ROOT)) {
          case "EXPORT_SNAPSHOT" -> put(create.options, "snapshot", "export");
          case "NOEXPORT_SNAPSHOT" -> put(create.options, "snapshot", "nothing");
          case "USE_SNAPSHOT" -> put(create.options, "snapshot", "use");
          case "TWO_PHASE" -> put(create.options, "two_phase", "true");
          default -> {
            return create;
          }
        }
        next();
      }
    }

    private Start start() {
      requireLogical("SLOT");
      String slot = name();
      requireLogical("LOGICAL");
      return new Start(slot, Lsn.parse(next()), options());
    }

    private void requireLogical(String word) {
      if (!accept(word)) {
        throw accept("PHYSICAL") || current.contains("/")
            ? new SqlException(
                SqlState.FEATURE_NOT_SUPPORTED, "physical replication is not supported")
            : expected(word);
      }
    }

    private Map<String, String> options() {
      Map<String, String> options = new HashMap<>();
      if (accept("(")) {
        do {
          put(options, name(), current.equals(",") || current.equals(")") ? "true" : text("'"));
        } while (accept(","));
        if (!accept(")")) {
          throw expected("\")\"");
        }
      }
      return options;
    }

    private static void put(Map<String, String> options, String name, String value) {
      if (options.put(name, value) != null) {
        throw new SqlException(SqlState.SYNTAX_ERROR, "conflicting or redundant options");
      }
    }

    private String name() {
      String name = text("\"");
      return name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX));
    }

    private String text(String quote) {
      int length = current.length();
      if (length > 1 && current.startsWith(quote)) {
        return next().substring(1, length - 1).replace(quote + quote, quote);
      }
      if (!current.matches("[\\w$]+")) {
        throw expected("a name or a value");
      }
      return next().toLowerCase(Locale.ROOT);
    }

    private String next() {
      String taken = current;
      current = tokens.find() ? tokens.group(1) : "";
      return taken;
    }

    private boolean accept(String word) {
      boolean found = current.equalsIgnoreCase(word);
      if (found) {
        next();
      }
      return found;
    }

    private static SqlException expected(String what) {
      return new SqlException(
          SqlState.SYNTAX_ERROR, "syntax error in a replication command: expected " + what);
    }
  }
}

package dev.varve.server.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.UsageException;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.reply.CommandException;
import dev.varve.server.writepath.PendingView;
import dev.varve.server.writepath.Scan;
import dev.varve.server.writepath.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The users, stored in a table of the shard and cached in memory.
///
/// @threads the shard's thread only, except for [#cached] and [#cachedNames]
public final class Users {
  private static final String FORMAT = "1";
  private static final int NAME_BYTES_MAX = 256;
  private static final User INITIAL =
      new User(User.DEFAULT).with(List.of("on", "nopass", "~*", "&*", "+@all"), _ -> true);

  private final PendingView view;
  private final Table table;
  private final int iterations;
  private final int scramIterations;
  private final boolean exposed;

  /// Rules that give the default user the configured password. They are never stored.
  private final List<String> configured;

  private volatile Map<String, User> users = new ConcurrentHashMap<>();
  private long loadedAt = -1;

  public Users(PendingView view, ServerConfig config) {
    this.view = view;
    this.table = view.table("users", KeyspaceOptions.of(EngineKind.RBTREE));
    this.iterations = (int) config.number(Setting.PASSWORD_ITERATIONS);
    this.scramIterations = (int) config.number(Setting.SCRAM_ITERATIONS);
    this.exposed = !config.bindAddress().isLoopbackAddress();
    String password = new String(config.text(Setting.PASSWORD).getBytes(UTF_8), ISO_8859_1);
    this.configured =
        password.isEmpty()
            ? List.of()
            : INITIAL.hashPasswords(
                List.of("resetpass", ">" + password), iterations, scramIterations);
    if (config.number(Setting.RESET_DEFAULT_USER) == 1) {
      table.delete(User.DEFAULT.getBytes(ISO_8859_1));
    }
    for (User user : all()) {
      if (exposed && user.isOpen()) {
        throw new UsageException(
            "cannot bind to "
                + config.text(Setting.BIND)
                + " while the user '"
                + user.name()
                + "' has no password; "
                + (user.name().equals(User.DEFAULT)
                    ? "set VARVE_PASSWORD or the setting 'password'"
                    : "bind to 127.0.0.1 and set one with ACL SETUSER"));
      }
    }
  }

  public @Nullable User find(String name) {
    return current().get(name);
  }

  /// Returns a user as the shard last saw it.
  public @Nullable User cached(String name) {
    return users.get(name);
  }

  /// Returns the names of the users as the shard last saw them.
  public List<String> cachedNames() {
    return List.copyOf(users.keySet());
  }

  /// Returns all users, sorted by name.
  public List<User> all() {
    return List.copyOf(new TreeMap<>(current()).values());
  }

  /// Returns slow work, for another thread, that prepares rules for [#update].
  public Supplier<List<String>> hashing(String name, List<String> rules) {
    if (name.isEmpty() || name.length() > NAME_BYTES_MAX) {
      throw CommandException.error("Usernames must have 1 to " + NAME_BYTES_MAX + " bytes");
    }
    if (!name.matches("[^\\s\\x00]+")) {
      throw CommandException.error("Usernames can't contain spaces or null characters");
    }
    if (name.equals(User.DEFAULT)
        && !configured.isEmpty()
        && rules.stream().anyMatch(rule -> rule.matches("(?is)[<>#!].*|nopass|resetpass"))) {
      throw CommandException.error(
          "The password of 'default' is set in the server's configuration; change it there");
    }
    User base = stored(name);
    return () -> base.hashPasswords(rules, iterations, scramIterations);
  }

  /// Creates or changes a user.
  public User update(String name, List<String> hashedRules, Predicate<String> isCommand) {
    User changed = stored(name).with(hashedRules, isCommand);
    User effective = effective(changed);
    if (exposed && effective.isOpen()) {
      throw CommandException.error(
          "Every enabled user needs a password while the server is bound to a non-loopback"
              + " address");
    }
    table.put(
        name.getBytes(ISO_8859_1),
        (FORMAT + "\n" + String.join("\n", changed.rules())).getBytes(ISO_8859_1));
    current().put(name, effective);
    return effective;
  }

  /// Deletes a user and returns whether it existed.
  public boolean delete(String name) {
    if (find(name) == null) {
      return false;
    }
    table.delete(name.getBytes(ISO_8859_1));
    users.remove(name);
    return true;
  }

  private User stored(String name) {
    byte[] value = table.get(name.getBytes(ISO_8859_1));
    if (value == null) {
      return name.equals(User.DEFAULT) ? INITIAL : new User(name);
    }
    List<String> lines = List.of(new String(value, ISO_8859_1).split("\n", -1));
    if (!lines.getFirst().equals(FORMAT)) {
      throw new UsageException(
          "the user '" + name + "' was stored by a newer version of Varve; upgrade");
    }
    return new User(name).with(lines.subList(1, lines.size()), _ -> true);
  }

  private User effective(User user) {
    return user.name().equals(User.DEFAULT) ? user.with(configured, _ -> true) : user;
  }

  private Map<String, User> current() {
    if (loadedAt != view.discards()) {
      reload();
      loadedAt = view.discards();
    }
    return users;
  }

  /// Reads the table. Unchanged users keep their identity and their cached logins.
  private void reload() {
    List<String> names = new ArrayList<>(List.of(User.DEFAULT));
    try (Scan scan = table.scan(KeyRange.all(), false)) {
      while (scan.next()) {
        names.add(new String(scan.key(), ISO_8859_1));
      }
    }
    Map<String, User> loaded = new ConcurrentHashMap<>();
    for (String name : names) {
      User user = effective(stored(name));
      User old = users.get(name);
      loaded.put(name, old != null && old.rules().equals(user.rules()) ? old : user);
    }
    users = loaded;
  }
}

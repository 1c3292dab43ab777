package dev.varve.server.redis.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Store;
import dev.varve.server.command.Args;
import dev.varve.server.datatype.Databases;
import dev.varve.server.redis.migration.Bookmarks;
import dev.varve.server.redis.upgrade.DataUpgrade;
import dev.varve.server.reply.CommandException;
import dev.varve.server.writepath.FrozenView;
import dev.varve.sql.function.RedisAccess.Source;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Gives SQL statements the Redis data in their snapshots.
///
/// @threads safe
public final class RedisTables {
  private final Store store;
  private final Runnable confirm;
  private final Map<StatementContext, Databases> open = new ConcurrentHashMap<>();

  /// @param confirm waits until the store's commits are durable, or throws if it lacks Redis data
  public RedisTables(Store store, Runnable confirm) {
    this.store = store;
    this.confirm = confirm;
  }

  /// @param allowed tests whether the caller may run a command
  public Iterator<@Nullable Object[]> read(
      StatementContext statement,
      Predicate<Args> allowed,
      Source source,
      long database,
      byte[] key,
      @Nullable String option) {
    String command =
        switch (source) {
          case KEYS -> "SCAN 0";
          case STRING -> "GET key";
          case HASH -> "HGETALL key";
          case LIST -> "LRANGE key 0 -1";
          case SET -> "SMEMBERS key";
          case ZSET -> "ZRANGE key 0 -1";
          case STREAM -> "XRANGE key - +";
          case JSON -> "JSON.GET key";
        };
    if (!allowed.test(call(command, key))) {
      throw denied(source, command);
    } else if (database < 0 || database >= Databases.COUNT) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "a Redis database has a number from 0 to " + (Databases.COUNT - 1));
    } else if (database != 0 && !allowed.test(call("SELECT " + database, key))) {
      throw denied(source, "SELECT " + database);
    }
    RedisRows rows = new RedisRows(statement, databases(statement).get((int) database));
    try {
      return source == Source.KEYS
          ? rows.ofKeys(key, each -> allowed.test(call("TYPE key", each)))
          : rows.ofValue(source, key, option);
    } catch (CommandException e) {
      throw RedisRows.translate(e);
    }
  }

  private static Args call(String command, byte[] key) {
    String[] words = command.split(" ", -1);
    byte[][] args = new byte[words.length][];
    for (int i = 0; i < args.length; i++) {
      args[i] = words[i].equals("key") ? key : words[i].getBytes(UTF_8);
    }
    return new Args(args);
  }

  private static SqlException denied(Source source, String command) {
    return new SqlException(
        SqlState.INSUFFICIENT_PRIVILEGE,
        "permission denied for function redis_%s: the user's ACL rules must allow %s"
            .formatted(source.name().toLowerCase(Locale.ROOT), command));
  }

  private Databases databases(StatementContext statement) {
    Databases databases = open.get(statement);
    if (databases == null) {
      confirm.run();
      FrozenView view = FrozenView.of(store, statement.snapshot());
      Bookmarks.Position followed = new Bookmarks(view).position();
      if (followed != null && followed.isPartial()) {
        throw new SqlException(
            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
            "the Redis data is being loaded from a followed server; try again");
      }
      // The statement's memory bounds what is read.
      databases =
          Databases.ofSnapshot(view, new DataUpgrade(), Long.MAX_VALUE, statement::chargeScratch);
      databases.begin(statement.statementStart().toEpochMilli());
      open.put(statement, databases);
      statement.cleanups().add(() -> open.remove(statement));
    }
    return databases;
  }
}

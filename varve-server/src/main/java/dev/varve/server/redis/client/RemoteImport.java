package dev.varve.server.redis.client;

import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Writes data in bulk to the store of a server, with pipelined commands.
///
/// @threads one at a time
public final class RemoteImport {
  private static final Pattern DATABASE = Pattern.compile("(?m)^db(\\d+):");

  private final Requests target;

  /// Uses the connection of a store that [RemoteStore#over] returned.
  public RemoteImport(Store remote) {
    target = RemoteStore.requestsOf(remote);
  }

  /// Stores entries in an existing keyspace, and returns when all are acknowledged.
  public void put(String keyspace, List<Map.Entry<byte[], byte[]>> entries) {
    target.pipeline(
        entries.stream()
            .map(entry -> new Object[] {"KV.PUT", keyspace, entry.getKey(), entry.getValue()})
            .toList());
  }

  /// Throws unless the server has no Redis keys.
  public void requireNoRedisKeys() {
    if (!databases(target).isEmpty()) {
      throw new UsageException("the server already has Redis data; run FLUSHALL first");
    }
  }

  private static List<String> databases(Requests server) {
    Matcher lines = DATABASE.matcher(Requests.text(server.call("INFO", "keyspace")));
    return lines.results().map(line -> line.group(1)).toList();
  }

  /// Copies the Redis keys and function libraries of another server.
  ///
  /// @param progress receives the number of keys copied so far
  public void copyRedis(Store from, LongConsumer progress) {
    Requests source = RemoteStore.requestsOf(from);
    if (!Requests.items(source.call("FUNCTION", "LIST")).isEmpty()) {
      target.call("FUNCTION", "RESTORE", Requests.bytes(source.call("FUNCTION", "DUMP")));
    }
    long copied = 0;
    for (String database : databases(source)) {
      source.call("SELECT", database);
      target.call("SELECT", database);
      String cursor = "0";
      do {
        List<Reply> page = Requests.items(source.call("SCAN", cursor, "COUNT", 256));
        cursor = Requests.text(page.get(0));
        List<Reply> keys = Requests.items(page.get(1));
        copyKeys(source, keys);
        progress.accept(copied += keys.size());
      } while (!cursor.equals("0"));
    }
  }

  private void copyKeys(Requests source, List<Reply> keys) {
    List<Object[]> commands = new ArrayList<>();
    long bytes = 0;
    for (Reply each : keys) {
      byte[] key = Requests.bytes(each);
      long expiry = Requests.number(source.call("PEXPIRETIME", key));
      if (source.call("DUMP", key) instanceof Reply.Bulk value) {
        commands.add(
            new Object[] {"RESTORE", key, Math.max(0, expiry), value.bytes(), "ABSTTL", "REPLACE"});
        bytes += value.length();
      }
      if (bytes > 1 << 18) {
        target.pipeline(commands);
        commands.clear();
        bytes = 0;
      }
    }
    target.pipeline(commands);
  }
}

package dev.varve.server.redis.client;

import dev.varve.kv.Cursor;
import dev.varve.kv.Durability;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.server.reply.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// The part of [Keyspace] that the `KV.` commands offer.
///
/// @param snapshot the option that selects a named snapshot, or empty
/// @param listed the statistics, if the handle came from a listing
record RemoteKeyspace(
    Requests requests, String name, List<Object> snapshot, @Nullable KeyspaceStats listed) {
  public KeyspaceOptions options() {
    return KeyspaceOptions.parse(Requests.text(requests.call("KV.OPTIONS", name)));
  }

  public KeyspaceStats stats() {
    return listed != null
        ? listed
        : Arrays.stream(requests.json(KeyspaceStats[].class, "VARVE", "KEYSPACES"))
            .filter(each -> each.name().equals(name))
            .findFirst()
            .orElseThrow();
  }

  public KeyspaceView at(Snapshot named) {
    return Partial.of(
        KeyspaceView.class,
        new RemoteKeyspace(requests, name, List.of("AT", Partial.targetOf(named)), listed));
  }

  public byte @Nullable [] get(byte[] key) {
    return read(KeyRange.all(), "KV.GET", name, key) instanceof Reply.Bulk value
        ? value.bytes()
        : null;
  }

  public boolean contains(byte[] key) {
    return get(key) != null;
  }

  public void put(byte[] key, byte[] value, Durability durability) {
    requireOffered(requests, durability);
    requests.call("KV.PUT", name, key, value);
  }

  public void delete(byte[] key, Durability durability) {
    requireOffered(requests, durability);
    requests.call("KV.DEL", name, key);
  }

  static void requireOffered(Requests requests, Durability wanted) {
    Durability offered =
        StoreOptions.parse(Requests.text(requests.call("VARVE", "OPTIONS"))).durability();
    if (offered != wanted) {
      throw new UsageException(
          "the server writes at durability "
              + offered.name().toLowerCase(Locale.ROOT)
              + "; omit --durability");
    }
  }

  public long count() {
    return count(KeyRange.all());
  }

  public long count(KeyRange range) {
    return Requests.number(read(range, "KV.COUNT", name));
  }

  public Cursor cursor(KeyRange range) {
    return Partial.of(Cursor.class, new OneWayCursor(range));
  }

  private Reply read(KeyRange range, Object... command) {
    List<Object> words = new ArrayList<>(List.of(command));
    words.addAll(snapshot);
    Optional.ofNullable(range.from()).ifPresent(key -> Collections.addAll(words, "FROM", key));
    Optional.ofNullable(range.to()).ifPresent(key -> Collections.addAll(words, "TO", key));
    return requests.call(words.toArray());
  }

  /// A cursor that moves from one end of its range to the other.
  final class OneWayCursor {
    private final KeyRange range;
    private final Queue<Reply> page = new ArrayDeque<>();
    private @Nullable List<Reply> entry;
    private boolean reverse;

    OneWayCursor(KeyRange range) {
      this.range = range;
    }

    public boolean seekToFirst() {
      return start(false, "KV.SCAN", name);
    }

    public boolean seekToLast() {
      return start(true, "KV.SCAN", name, "REV");
    }

    public boolean next() {
      return move(false);
    }

    public boolean previous() {
      return move(true);
    }

    private boolean start(boolean backwards, Object... command) {
      read(range, command);
      page.clear();
      reverse = backwards;
      return move(backwards);
    }

    private boolean move(boolean backwards) {
      if (backwards != reverse) {
        throw new UsageException("a remote cursor cannot change direction");
      }
      entry = requests.next(page, "KV.NEXT", name);
      return isValid();
    }

    public boolean isValid() {
      return entry != null;
    }

    public byte[] key() {
      return Requests.bytes(Objects.requireNonNull(entry).getFirst());
    }

    public byte[] value() {
      return Requests.bytes(Objects.requireNonNull(entry).getLast());
    }

    public void close() {
      requests.call("KV.CLOSE");
    }
  }
}

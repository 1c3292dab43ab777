package dev.varve.server.datatype;

import static java.util.Objects.requireNonNull;

import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.writepath.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The writes of some commands, in a form that can be applied later if their keys have not changed.
/// Counts, the expiry index and the cleanup queue are shared with other keys, so they are derived
/// then.
public final class Effects {
  public static final Effects NONE = new Effects();

  /// An empty record stands for a deleted key.
  private final Map<DatabaseKey, byte[]> records = new TreeMap<>();

  private final Map<byte[], byte @Nullable []> parts = new TreeMap<>(Arrays::compareUnsigned);
  private final List<Long> discarded = new ArrayList<>();
  private final List<KeyEvent> events = new ArrayList<>();
  private long lastId;

  private Effects() {}

  /// Runs `work` without notifying the listener, and returns what it wrote. The caller undoes it.
  public static Effects record(Databases databases, Runnable work) {
    Effects effects = new Effects();
    Storage storage = databases.storage;
    Consumer<byte[]> onKey =
        stored -> effects.records.put(requireNonNull(databases.keyOf(stored)), Bytes.EMPTY);
    Consumer<byte[]> onPart = stored -> effects.parts.put(stored, null);
    KeyListener listener = databases.listener;
    List<KeyEvent> announced = new ArrayList<>();
    long backlog = storage.backlog();
    databases.listener = effects.new Changes(listener, databases.view, announced);
    storage.keys.observers.add(onKey);
    storage.parts.observers.add(onPart);
    try {
      work.run();
    } finally {
      databases.listener = listener;
      storage.keys.observers.remove(onKey);
      storage.parts.observers.remove(onPart);
    }
    databases.begin(databases.now()); // The last command may have been undone.
    effects.records.replaceAll((key, _) -> databases.entry(key).record());
    effects.parts.keySet().removeIf(stored -> Bytes.longAt(stored, 0) == 0); // The cleanup queue.
    effects.parts.replaceAll((stored, _) -> storage.parts.get(stored));
    effects.discarded.addAll(storage.lastDiscarded(storage.backlog() - backlog));
    effects.lastId = storage.lastId();
    effects.events.addAll(announced);
    return effects;
  }

  /// Notes keys whose elements changed although their record did not.
  private final class Changes implements KeyListener {
    private final KeyListener original;
    private final View view;
    private final List<KeyEvent> announced;

    Changes(KeyListener original, View view, List<KeyEvent> announced) {
      this.original = original;
      this.view = view;
      this.announced = announced;
    }

    @Override
    public boolean wants(EventClass type) {
      return original.wants(type);
    }

    @Override
    public void announced(KeyEvent event) {
      if (event.type() != EventClass.KEY_MISS) {
        announced.add(event);
        view.onRollback(announced::removeLast);
      }
    }

    @Override
    public void changed(int database, byte[] key) {
      records.put(new DatabaseKey(database, key), Bytes.EMPTY);
    }

    @Override
    public void replaced(int database) {
      throw CommandException.error("this command cannot be part of a transaction across shards");
    }
  }

  /// Returns the keyspace events of the writes.
  public List<KeyEvent> events() {
    return events;
  }

  /// Keeps other commands from allocating the value ids that these writes use.
  public void reserveIds(Databases databases) {
    databases.storage.reserveIds(lastId);
  }

  public void applyTo(Databases databases) {
    parts.forEach((stored, value) -> {
      if (value == null) {
        databases.storage.parts.delete(stored);
      } else {
        databases.storage.parts.put(stored, value);
      }
    });
    records.forEach((key, record) -> databases.entry(key).install(record));
    discarded.forEach(databases.storage::discardValue);
    events.forEach(databases::announce);
  }

  public void writeTo(Packet out) {
    out.list(
            records.entrySet(),
            each ->
                out.code(each.getKey().database())
                    .bytes(each.getKey().key())
                    .bytes(each.getValue()))
        .list(parts.entrySet(), each -> out.bytes(each.getKey()).bytes(each.getValue()))
        .list(discarded, out::number);
    if (!events.isEmpty()) {
      out.list(events, event -> event.writeTo(out));
    }
  }

  public static Effects read(Packet.Reader in) {
    Effects effects = new Effects();
    for (int left = in.integer(); left > 0; left--) {
      effects.records.put(new DatabaseKey(in.code(), in.bytes()), in.bytes());
    }
    for (int left = in.integer(); left > 0; left--) {
      effects.parts.put(in.bytes(), in.optionalBytes());
    }
    effects.discarded.addAll(in.list(in::number));
    if (in.hasMore()) {
      effects.events.addAll(in.list(() -> KeyEvent.read(in)));
    }
    return effects;
  }
}

package dev.varve.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Codec;
import dev.varve.kv.Codecs;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FormatException;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.OwnKeyspaces;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Remembers the codecs with which a keyspace was first opened as a map, and rejects others.
///
/// @threads safe
final class MapCodecs {
  private static final String VERSION = "1";

  private final OpenStore store;
  private final StoreCore core;

  MapCodecs(OpenStore store, StoreCore core) {
    this.store = store;
    this.core = core;
  }

  /// Throws unless a keyspace has these codecs. One that has none yet gets them.
  synchronized void require(Keyspace keyspace, Codec<?> keys, Codec<?> values) {
    String name = keyspace.name();
    Keyspace records = records();
    byte[] stored = records == null ? null : records.get(name.getBytes(UTF_8));
    if (stored == null) {
      // Raw bytes say nothing about the entries that a keyspace already has.
      if ((keys != Codecs.BYTES && values != Codecs.BYTES) || keyspace.isEmpty()) {
        record(name, keys, values);
      }
      return;
    }
    List<String> lines = List.of(new String(stored, UTF_8).split("\n", -1));
    if (!lines.getFirst().equals(VERSION)) {
      throw new FormatException(
          core.directory(), "the codecs of '" + name + "' need a newer version of Varve");
    }
    if (!reads(keys, lines.get(1)) || !reads(values, lines.get(2))) {
      throw new UsageException(
          "'%s' has keys of %s and values of %s, not %s and %s; open it with those codecs, and copy it to a new map to change them"
              .formatted(name, lines.get(1), lines.get(2), keys.name(), values.name()));
    }
  }

  private static boolean reads(Codec<?> codec, String stored) {
    return codec == Codecs.BYTES || codec.name().equals(stored);
  }

  private void record(String keyspace, Codec<?> keys, Codec<?> values) {
    if (store.isReadOnly()) {
      return;
    }
    try {
      store
          .anyKeyspace(OwnKeyspaces.CODECS, KeyspaceOptions.of(EngineKind.RBTREE))
          .put(
              keyspace.getBytes(UTF_8),
              String.join("\n", VERSION, keys.name(), values.name()).getBytes(UTF_8));
    } catch (DiskFullException _) {
      // The map must open, so that the application can delete entries.
    }
  }

  /// Lets a keyspace take other codecs, because its entries are dropped or replaced.
  synchronized void forget(String keyspace) {
    Keyspace records = records();
    if (records != null && records.contains(keyspace.getBytes(UTF_8))) {
      store.write(new WriteBatch().markFreesSpace().delete(records, keyspace.getBytes(UTF_8)));
    }
  }

  private @Nullable Keyspace records() {
    return core.keyspaceTable().find(OwnKeyspaces.CODECS) == null
        ? null
        : store.anyKeyspace(OwnKeyspaces.CODECS, KeyspaceOptions.of(EngineKind.RBTREE));
  }
}

package dev.varve.sql.storage.shard;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Change;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.SortedRun;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.StoredRuns;
import dev.varve.sql.shard.Tick;
import dev.varve.sql.storage.CounterChange;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The changes that a data shard has promised to apply if their commit is decided.
///
/// @param counters empty if the batch has the counters
/// @param runs those that the commit adopts; a decoded batch lacks them
record StoredIntent(Tick id, List<CounterChange> counters, List<Run> runs, WriteBatch batch) {
  private static final byte PREFIX = 'i';
  private static final int FORMAT = 2;
  private static final int KEYSPACE = 1;
  private static final int PUT = 2;
  private static final int DELETE = 3;
  private static final int DELETE_RANGE = 4;
  private static final int ADOPT = 5;

  /// One of the shard's [StoredRuns].
  record Run(Keyspace keyspace, long id, long entries) {}

  static List<StoredIntent> readAll(Storage storage) {
    byte[] prefix = {PREFIX};
    KeyRange keys = KeyRange.prefix(prefix).intersect(KeyRange.greaterThan(prefix));
    return storage.store().findLayerKeyspace(Storage.LAYER, SlotMap.KEYSPACE).stream()
        .flatMap(records -> records.entries(keys, Integer.MAX_VALUE).stream())
        .map(entry -> decode(storage, entry.value()))
        .toList();
  }

  byte[] key() {
    return key(id);
  }

  static byte[] key(Tick id) {
    return id.writeTo(new MessageWriter().code(PREFIX)).toBytes();
  }

  /// Returns the batch that ends an intent which has aborted.
  WriteBatch deletion(Storage storage) {
    return new WriteBatch().delete(storage.keyspace(SlotMap.KEYSPACE), key()).markFreesSpace();
  }

  /// Ends a decoded intent in a closed database, with one call of `commit`.
  void resolve(Storage storage, StoredRuns stored, boolean committed, Consumer<WriteBatch> commit) {
    if (!committed) {
      commit.accept(deletion(storage));
      return;
    }
    counters.forEach(change -> change.addTo(batch, storage));
    List<SortedRun> opened = new ArrayList<>();
    try {
      for (Run run : runs) {
        opened.add(stored.reopenRun(run.keyspace, run.id));
        if (opened.getLast().entries() != run.entries) {
          throw new SqlException(
              SqlState.DATA_CORRUPTED, "the shard lacks rows of a committed load");
        }
        batch.adopt(opened.getLast());
      }
      commit.accept(batch.delete(storage.keyspace(SlotMap.KEYSPACE), key()).markFreesSpace());
    } finally {
      opened.forEach(SortedRun::close);
    }
  }

  private static MessageWriter select(MessageWriter out, String keyspace) {
    return out.code(KEYSPACE).text(keyspace.substring(keyspace.lastIndexOf(':') + 1));
  }

  byte[] encode() {
    MessageWriter out = id.writeTo(new MessageWriter().code(FORMAT));
    out.number(counters.size());
    for (CounterChange change : counters) {
      out.number(change.space()).number(change.addedRows());
      out.number(change.lastRowId()).number(change.lastNumber());
    }
    runs.forEach(
        run -> select(out, run.keyspace.name()).code(ADOPT).number(run.id).number(run.entries));
    List<Change> changes = new ArrayList<>(batch.size());
    batch.forEachLogged(changes::add);
    String keyspace = "";
    for (Change change : changes) {
      if (!change.keyspace().equals(keyspace)) {
        keyspace = change.keyspace();
        select(out, keyspace);
      }
      switch (change) {
        case Change.Put put -> out.code(PUT).bytes(put.key()).bytes(put.value());
        case Change.Delete delete -> out.code(DELETE).bytes(delete.key());
        case Change.DeleteRange(String _, KeyRange range) ->
            out.code(DELETE_RANGE).bytes(range.from()).bytes(range.to());
        default -> throw new IllegalArgumentException("cannot prepare " + change);
      }
    }
    return out.toBytes();
  }

  static StoredIntent decode(Storage storage, byte[] stored) {
    MessageReader in = new MessageReader(stored);
    if (in.code() != FORMAT) {
      throw new UsageException(
          "a newer version of Varve prepared a transaction; upgrade this node");
    }
    Tick id = Tick.read(in);
    List<CounterChange> counters = new ArrayList<>();
    for (int left = in.integer(); left > 0; left--) {
      counters.add(new CounterChange(in.integer(), in.number(), in.number(), in.number()));
    }
    WriteBatch batch = new WriteBatch();
    List<Run> runs = new ArrayList<>();
    for (Keyspace keyspace = null; in.hasMore(); ) {
      switch (in.code()) {
        case KEYSPACE -> keyspace = storage.keyspace(in.text());
        case ADOPT -> runs.add(new Run(requireNonNull(keyspace), in.number(), in.number()));
        case PUT -> batch.put(requireNonNull(keyspace), in.bytes(), in.bytes());
        case DELETE -> batch.delete(requireNonNull(keyspace), in.bytes());
        default ->
            batch.deleteRange(
                requireNonNull(keyspace), range(in.optionalBytes(), in.optionalBytes()));
      }
    }
    return new StoredIntent(id, counters, runs, batch);
  }

  private static KeyRange range(byte @Nullable [] from, byte @Nullable [] to) {
    KeyRange tail = from == null ? KeyRange.all() : KeyRange.atLeast(from);
    return to == null ? tail : tail.intersect(KeyRange.lessThan(to));
  }
}

package dev.varve.kv;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// Mutations that commit atomically across the keyspaces of one store. The last mutation of a key
/// wins; [#deduplicate] removes the others in advance.
///
/// ```java
/// store.write(new WriteBatch().put(users, key, value).delete(events, other), Durability.SYNC);
/// ```
///
/// @threads one at a time, [Store#write] included
/// @lifetime needs no closing; after a write it can be cleared and filled again
public final class WriteBatch {
  private static final int BYTES_AT_FIRST = 224;

  private final MutationWriter writer;

  /** Each keyspace once; usually there are few. */
  private final List<Keyspace> keyspaces = new ArrayList<>(2);

  private List<SortedRun> runs = List.of();
  private boolean onlyDeletes = true;
  private boolean freesSpace;
  private boolean defersThrottling;

  /// An empty batch. It grows up to [Limits#BATCH_BYTES_MAX].
  public WriteBatch() {
    this.writer = new MutationWriter(BYTES_AT_FIRST);
  }

  /// Creates an empty batch whose [#byteSize] is limited to `bytesMax`. A mutation past the limit
  /// is rejected and leaves the batch unchanged.
  ///
  /// @throws LimitException if that is more than [Limits#BATCH_BYTES_MAX]
  public WriteBatch(ByteSize bytesMax) {
    this.writer =
        new MutationWriter(
            BYTES_AT_FIRST, (int) Math.min(bytesMax.bytes(), Limits.BATCH_BYTES_MAX + 1L));
  }

  /// Allocates space for about this many more bytes, so that a large batch is not copied as it
  /// grows.
  public WriteBatch reserve(long bytes) {
    writer.reserve(bytes);
    return this;
  }

  /// Adds a put. Key and value are copied.
  ///
  /// @throws LimitException if the key, the value or the batch gets too long
  public WriteBatch put(Keyspace keyspace, byte[] key, byte[] value) {
    Limits.checkKey(key);
    Limits.checkValue(value);
    writer.put(keyspace.id(), key, value);
    onlyDeletes = false;
    note(keyspace);
    return this;
  }

  /// Like [#put], for parts of arrays.
  public WriteBatch putSlices(Keyspace keyspace, ByteSlice key, ByteSlice value) {
    Limits.checkKeyLength(key.length());
    Limits.checkValueLength(value.length());
    writer.put(keyspace.id(), key, value);
    onlyDeletes = false;
    note(keyspace);
    return this;
  }

  /// Adds a delete. The key is copied.
  ///
  /// @throws LimitException if the key or the batch gets too long
  public WriteBatch delete(Keyspace keyspace, byte[] key) {
    Limits.checkKey(key);
    writer.delete(keyspace.id(), key);
    note(keyspace);
    return this;
  }

  /// Adds the deletion of every key in a range.
  ///
  /// @throws LimitException if a bound exceeds the key size limit, or the batch gets too long
  /// @throws UsageException if the engine has no order and the range is not [KeyRange#all]
  public WriteBatch deleteRange(Keyspace keyspace, KeyRange range) {
    if (!range.isAll() && !keyspace.options().engine().isOrdered()) {
      throw new UsageException(
          "the engine "
              + keyspace.options().engine()
              + " is unordered and cannot delete a range of keys; use an ordered engine");
    }
    if (!range.isEmpty()) {
      writer.deleteRange(keyspace.id(), range);
      note(keyspace);
    }
    return this;
  }

  /// Adds the entries of a run as puts, without copying them to the log. The run must stay open
  /// until the batch is written, and can be written once.
  ///
  /// Writing the batch throws [UsageException] if it also puts or deletes one of the run's keys, or
  /// if the range from the run's first key to its last overlaps a range delete or another run.
  ///
  /// In two cases entries pass through memory. Writing throws [LimitException], and leaves the run
  /// as it was, if they need more than a quarter of the budget:
  /// - [EngineKind#BTREE] merges those of the run's leaves that interleave with existing keys.
  /// - All entries are logged while the store [retains history][Store#retainsHistory], so that
  ///   feeds and backups get them, or while the keyspace's engine is being switched.
  public WriteBatch adopt(SortedRun run) {
    run.finish();
    if (run.entries() > 0) {
      runs = runs.isEmpty() ? new ArrayList<>() : runs;
      runs.add(run);
      onlyDeletes = false;
      note(run.keyspace());
    }
    return this;
  }

  /// Returns the runs that the batch adopts.
  ///
  /// @lifetime until the batch is changed
  public List<SortedRun> runs() {
    return runs.isEmpty() ? List.of() : Collections.unmodifiableList(runs);
  }

  /// Removes each put and delete that a later one of the same key supersedes. The effect of the
  /// batch is unchanged. This saves work if most keys repeat and wastes time otherwise, so it is
  /// not automatic.
  public WriteBatch deduplicate() {
    writer.deduplicate();
    return this;
  }

  private void note(Keyspace keyspace) {
    for (int i = keyspaces.size() - 1; i >= 0; i--) {
      if (keyspaces.get(i) == keyspace) {
        return;
      }
    }
    keyspaces.add(keyspace);
  }

  /// Removes all mutations.
  public WriteBatch clear() {
    writer.clear();
    keyspaces.clear();
    runs = List.of();
    onlyDeletes = true;
    freesSpace = false;
    defersThrottling = false;
    return this;
  }

  /// Returns how many mutations there are.
  public int size() {
    return writer.count() + runs.size();
  }

  /// Returns whether the batch has no mutations.
  public boolean isEmpty() {
    return size() == 0;
  }

  /// Returns how many bytes they take in the log.
  public int byteSize() {
    return writer.byteSize();
  }

  /// The keyspaces that it concerns.
  ///
  /// @lifetime until the batch is changed
  public List<Keyspace> keyspaces() {
    return Collections.unmodifiableList(keyspaces);
  }

  /// Returns copies of the puts, deletes and range deletions in order, for example to replicate
  /// them.
  public List<Change> changes() {

    List<Change> changes = new ArrayList<>(size());
    for (SortedRun run : runs) {
      try (SortedRun.Scan scan = run.scan(KeyRange.all(), false)) {
        while (scan.next()) {
          changes.add(
              new Change.Put(run.keyspace().name(), scan.key().toArray(), scan.value().toArray()));
        }
      }
    }
    forEachLogged(changes::add);
    return changes;
  }

  /// Passes a copy of each put and delete to `action`, in order. Unlike [#changes], it leaves out
  /// the [#runs], and needs memory for only one change at a time.
  public void forEachLogged(Consumer<Change> action) {
    Map<Integer, String> names = new HashMap<>();
    keyspaces.forEach(keyspace -> names.put(keyspace.id(), keyspace.name()));
    MutationReader reader =
        new MutationReader().reset(writer.array(), MutationWriter.HEADROOM_BYTES, writer.end());
    while (reader.next()) {
      String name = Objects.requireNonNull(names.get(reader.keyspace()));
      action.accept(
          switch (reader.kind()) {
            case PUT -> new Change.Put(name, reader.key(), reader.value());
            case DELETE -> new Change.Delete(name, reader.key());
            case DELETE_RANGE -> new Change.DeleteRange(name, reader.range());
            default -> throw new IllegalStateException("a batch cannot hold " + reader.kind());
          });
    }
  }

  /// Returns whether the batch only deletes. Such a batch is accepted even if memory or disk is
  /// full.
  public boolean isOnlyDeletes() {
    return onlyDeletes;
  }

  /// Declares that the batch removes data, and that its puts only keep the books, such as a row
  /// count. It is then accepted like one that [only deletes][#isOnlyDeletes]. Declaring this for a
  /// batch that adds data uses up the reserve that lets a full store be emptied.
  public WriteBatch markFreesSpace() {
    freesSpace = true;
    return this;
  }

  /// Returns whether the batch only deletes, or was [marked][#markFreesSpace].
  public boolean freesSpace() {
    return onlyDeletes || freesSpace;
  }

  /// Leaves the delay for a backlog of flushes to [Store#throttle], which the caller must call
  /// after the write. This is for a caller that writes under a lock of its own. The write still
  /// waits for memory and disk space.
  public WriteBatch deferThrottling() {
    defersThrottling = true;
    return this;
  }

  /// Returns whether [#deferThrottling] was called.
  public boolean defersThrottling() {
    return defersThrottling;
  }

  MutationWriter encoded() {
    return writer;
  }
}

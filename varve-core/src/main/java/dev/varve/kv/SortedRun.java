package dev.varve.kv;

import org.jspecify.annotations.Nullable;

/// Entries in key order that are written once, in a keyspace's own format and outside the log. Only
/// the owner can read them until a batch [adopts][WriteBatch#adopt] the run.
///
/// ```java
/// try (SortedRun run = rows.newRun()) {
///   sorted.forEach(run::append);
///   store.write(new WriteBatch().adopt(run).put(totals, name, count));
/// }
/// ```
///
/// A run may exceed memory. Unless it was adopted, its disk space is released when it is closed, or
/// after a crash. After a [DiskFullException] or a [StoreIoException] in writing, it is closed. If
/// its keyspace [switches engines][Store#switchEngine], its entries are written again.
///
/// @threads one at a time until [#finish]; then any number may read
/// @lifetime until [#close]. An adopted run stays readable, and meanwhile its keyspace releases no
///   disk space
public interface SortedRun extends AutoCloseable {
  /// Reads a range of a run.
  ///
  /// @threads one at a time
  /// @lifetime until [#close]; it cannot move once the run is closed
  interface Scan extends AutoCloseable {
    /// Moves to the first entry, then to each next one. Returns false at the end.
    boolean next();

    /// Returns the key, which is valid until the scan moves and must not be modified.
    ByteSlice key();

    /// Returns the value, on the same terms.
    ByteSlice value();

    @Override
    void close();
  }

  /// Returns the keyspace that can adopt the run.
  Keyspace keyspace();

  /// Adds a copy of an entry.
  ///
  /// @throws UsageException if the key is not greater than the last, or the run is finished
  /// @throws LimitException if the key or value is too long, or the memory budget is used up
  default void append(byte[] key, byte[] value) {
    appendSlices(new ByteSlice().wrap(key), new ByteSlice().wrap(value));
  }

  /// Like [#append], for parts of arrays.
  void appendSlices(ByteSlice key, ByteSlice value);

  /// Returns the number of entries.
  long entries();

  /// Ends the input. Reading, syncing and adopting do so too.
  void finish();

  /// Makes the entries durable, so that the commit that adopts them need not wait for that.
  void sync();

  /// Returns the value of a key, or null.
  byte @Nullable [] get(byte[] key);

  /// Opens a scan, in descending order if `reverse` is set.
  Scan scan(KeyRange range, boolean reverse);

  /// Ends the run. A second call does nothing.
  @Override
  void close();
}

package dev.varve.kv;

import java.util.function.Predicate;

/// Iterates over a snapshot of a keyspace, taken when the cursor is created. A new cursor is not
/// positioned until its first seek.
///
/// ```java
/// try (Cursor cursor = users.cursor(KeyRange.prefix(prefix))) {
///   for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
///     use(cursor.key(), cursor.value());
///   }
/// }
/// ```
///
/// On an unordered engine ([EngineKind#isOrdered]) only [#seekToFirst] and [#next] move the cursor;
/// they visit each entry once.
///
/// Every method but [#close] throws [StoreClosedException] once the cursor or its store is closed.
///
/// @threads one at a time
/// @lifetime until [#close]; a cursor keeps old revisions alive and must be closed
public interface Cursor extends AutoCloseable {
  /// Moves to the first entry of the range. Returns [#isValid].
  boolean seekToFirst();

  /// Moves to the last entry of the range. Returns [#isValid].
  ///
  /// @throws UsageException if the engine has no order
  boolean seekToLast();

  /// Moves to the first entry of the range whose key is `key` or greater. Returns [#isValid].
  ///
  /// @throws UsageException if the engine has no order
  boolean seek(byte[] key);

  /// Moves to the last entry of the range whose key is `key` or less. Returns [#isValid].
  ///
  /// @throws UsageException if the engine has no order
  boolean seekForPrevious(byte[] key);

  /// Moves to the next entry. Returns [#isValid].
  ///
  /// @throws java.util.NoSuchElementException if the cursor is not positioned at an entry
  boolean next();

  /// Calls [#next] until a value fails a test or the range ends. Returns [#isValid].
  ///
  /// This is faster than a loop, because it notices a closed store or snapshot up to 256 entries
  /// later, though always before it returns.
  ///
  /// @param more receives each [#borrowValue]; it may read the cursor, but must not move it
  /// @throws java.util.NoSuchElementException if the cursor is not positioned at an entry
  default boolean nextWhile(Predicate<ByteSlice> more) {
    while (next()) {
      if (!more.test(borrowValue())) {
        return true;
      }
    }
    return false;
  }

  /// Moves to the previous entry. Returns [#isValid].
  ///
  /// @throws UsageException if the engine has no order
  /// @throws java.util.NoSuchElementException if the cursor is not positioned at an entry
  boolean previous();

  /// Returns whether the cursor is positioned at an entry.
  boolean isValid();

  /// Returns a copy of the current key.
  ///
  /// @throws java.util.NoSuchElementException if the cursor is not positioned at an entry
  byte[] key();

  /// Returns a copy of the current value.
  ///
  /// @throws java.util.NoSuchElementException if the cursor is not positioned at an entry
  byte[] value();

  /// Returns the length of the current value without copying it.
  ///
  /// @throws java.util.NoSuchElementException if the cursor is not positioned at an entry
  long valueSize();

  /// Returns the key without allocating. The cursor reuses the slice, which is valid until the
  /// cursor moves or closes. [ByteSlice#copyTo(byte\[\], int)] copies it into the caller's buffer.
  ///
  /// @throws java.util.NoSuchElementException if the cursor is not positioned at an entry
  default ByteSlice borrowKey() {
    return new ByteSlice().wrap(key());
  }

  /// Returns the value as [#borrowKey] returns the key. A value of at least
  /// [KeyspaceOptions#blobThreshold] bytes may be read into a new array on each call.
  ///
  /// @throws java.util.NoSuchElementException if the cursor is not positioned at an entry
  default ByteSlice borrowValue() {
    return new ByteSlice().wrap(value());
  }

  /// Releases the cursor. A second call does nothing.
  @Override
  void close();
}

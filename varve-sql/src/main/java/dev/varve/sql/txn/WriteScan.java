package dev.varve.sql.txn;

import static java.util.Objects.requireNonNull;

import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The keys that one transaction has written or locked in a range, in order.
public interface WriteScan extends AutoCloseable {
  /// Moves to the next key and returns it, or null at the end, after which the scan is only closed.
  byte @Nullable [] next();

  /// Returns the write to the current key that the scan's statement sees, or null.
  WriteSet.@Nullable Version version();

  @Override
  void close();

  /// Returns a scan of writes that every statement sees, and that needs no closing.
  ///
  /// @param keys acts as [#next]
  /// @param value gives that of the current key, or null for a deletion
  static WriteScan of(Supplier<byte @Nullable []> keys, Function<byte[], byte @Nullable []> value) {
    return new WriteScan() {
      private byte @Nullable [] key;

      @Override
      public byte @Nullable [] next() {
        key = keys.get();
        return key;
      }

      @Override
      public WriteSet.Version version() {
        return new WriteSet.Version(value.apply(requireNonNull(key)), 0, 0, -1, null);
      }

      @Override
      public void close() {}
    };
  }
}

package dev.varve.foreign;

import java.lang.foreign.AddressLayout;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksIterator;

/// Detects RocksDB's wide-column entries. Its Java API returns only their default column, so this
/// calls the C++ iterator's `columns()` in the library that RocksDB has already loaded.
@SuppressWarnings("restricted")
final class WideColumns {
  private static final String SYMBOL = "_ZNK7rocksdb18ArenaWrappedDBIter7columnsEv";

  /// A column is two slices, name and value; a slice is a pointer and a size.
  private static final MemoryLayout COLUMN = MemoryLayout.sequenceLayout(4, ValueLayout.ADDRESS);

  private static final AddressLayout COLUMN_POINTER = ValueLayout.ADDRESS.withTargetLayout(COLUMN);

  /// A `std::vector` starts with pointers to its first element and past its last.
  private static final AddressLayout VECTOR =
      ValueLayout.ADDRESS.withTargetLayout(MemoryLayout.sequenceLayout(2, COLUMN_POINTER));

  private static final @Nullable MethodHandle COLUMNS =
      SymbolLookup.loaderLookup()
          .find(SYMBOL)
          .map(
              address ->
                  Linker.nativeLinker()
                      .downcallHandle(address, FunctionDescriptor.of(VECTOR, ValueLayout.ADDRESS)))
          .orElse(null);

  private WideColumns() {}

  /// Returns whether the native library exports the function.
  static boolean canDetect() {
    return COLUMNS != null;
  }

  /// Returns whether the current entry is anything but a single unnamed column.
  ///
  /// @param iterator a valid iterator of a plain database; a TtlDB's has another C++ type
  static boolean areAt(RocksIterator iterator) {
    if (COLUMNS == null) {
      return false;
    }
    MemorySegment vector;
    try {
      vector =
          (MemorySegment) COLUMNS.invokeExact(MemorySegment.ofAddress(iterator.getNativeHandle()));
    } catch (Throwable e) {
      throw new IllegalStateException("cannot read the columns of a RocksDB entry", e);
    }
    MemorySegment first = vector.getAtIndex(COLUMN_POINTER, 0);
    long bytes = vector.getAtIndex(COLUMN_POINTER, 1).address() - first.address();
    return bytes != COLUMN.byteSize() || first.getAtIndex(ValueLayout.ADDRESS, 1).address() != 0;
  }
}

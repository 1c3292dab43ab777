package dev.varve.foreign;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.StringAppendOperator;

/// Finds the expired entries of a TtlDB, which returns them until a compaction removes them. A
/// TtlDB hides the time at the end of each value, so the database is opened a second time as a
/// plain one.
///
/// @threads one at a time
final class RocksExpiry implements AutoCloseable {
  private final long now = Instant.now().getEpochSecond();
  private final RocksOptionsFile file;
  private final List<ColumnFamilyDescriptor> families = new ArrayList<>();
  private final List<ColumnFamilyHandle> handles = new ArrayList<>();
  private final RocksDB plain;

  RocksExpiry(
      Path path, RocksOptionsFile file, DBOptions options, List<ColumnFamilyDescriptor> known)
      throws RocksDBException {
    this.file = file;
    // Appending leaves the time of the last merge at the end, whatever the real operator is.
    try (StringAppendOperator append = new StringAppendOperator()) {
      for (ColumnFamilyDescriptor each : known) {
        families.add(
            new ColumnFamilyDescriptor(
                each.getName(),
                new ColumnFamilyOptions(each.getOptions()).setMergeOperator(append)));
      }
      plain = RocksDB.openReadOnly(options, path.toString(), families, handles);
    } catch (RocksDBException e) {
      families.forEach(family -> family.getOptions().close());
      throw e;
    }
  }

  /// Starts reading the times of a column family, in the order of its entries.
  Scan scan(int family, ReadOptions options) {
    long lifetime = file.lifetime(family);
    RocksIterator iterator = plain.newIterator(handles.get(family), options);
    iterator.seekToFirst();
    return new Scan(iterator, lifetime <= 0 ? Long.MIN_VALUE : now - lifetime);
  }

  /// @param oldest the earliest time of an entry that has not expired, in seconds since 1970
  record Scan(RocksIterator iterator, long oldest) implements AutoCloseable {
    /// Returns whether the next entry has expired.
    boolean nextHasExpired() throws RocksDBException {
      if (!iterator.isValid()) {
        iterator.status();
        throw new RocksDBException("the database changed while it was being read");
      }
      byte[] value = iterator.value();
      iterator.next();
      return ByteBuffer.wrap(value)
              .order(ByteOrder.LITTLE_ENDIAN)
              .getInt(value.length - Integer.BYTES)
          < oldest;
    }

    @Override
    public void close() {
      iterator.close();
    }
  }

  @Override
  public void close() {
    handles.forEach(ColumnFamilyHandle::close);
    plain.close();
    families.forEach(family -> family.getOptions().close());
  }
}

package dev.varve.sql.exec;

import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A result whose rows are all in memory.
final class BufferedRows implements Result {

  /// The size of the values that may outlive their statement without being charged.
  static final long BYTES_MAX = 64 << 10;

  private final long updateCount;
  private List<@Nullable Object[]> rows;
  private int at;

  BufferedRows(List<@Nullable Object[]> rows, long updateCount) {
    this.rows = rows;
    this.updateCount = updateCount;
  }

  @Override
  public @Nullable Object @Nullable [] next() {
    return at < rows.size() ? rows.get(at++) : null;
  }

  @Override
  public @Nullable List<@Nullable Object[]> detach() {
    long bytes = 0;
    for (int i = 0; i < rows.size(); i++) {
      for (Object value : rows.get(i)) {
        if (value instanceof StreamedBytes) {
          return null;
        }
        bytes += Values.size(value);
      }
    }
    return bytes > BYTES_MAX ? null : rows;
  }

  @Override
  public long updateCount() {
    return updateCount;
  }

  @Override
  public void close() {
    rows = List.of();
  }
}

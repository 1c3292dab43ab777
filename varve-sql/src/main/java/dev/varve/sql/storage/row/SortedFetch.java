package dev.varve.sql.storage.row;

import dev.varve.kv.ByteSlice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/// Fetches the rows of an unordered search in sorted chunks, so that a time series decodes each
/// segment once for a chunk instead of once for a row.
public final class SortedFetch implements Entries {
  private static final int CHUNK_MAX = 32_768;

  private final Entries found;
  private final UnaryOperator<byte[]> fetch;
  private final List<byte[]> descending = new ArrayList<>();
  private byte[] key = {};
  private int chunk = 512;

  public SortedFetch(Entries found, UnaryOperator<byte[]> fetch) {
    this.found = found;
    this.fetch = fetch;
  }

  @Override
  public boolean next() {
    if (descending.isEmpty()) {
      while (descending.size() < chunk && found.next()) {
        descending.add(found.key());
      }
      descending.sort((a, b) -> Arrays.compareUnsigned(b, a));
      chunk = Math.min(CHUNK_MAX, 8 * chunk);
    }
    if (descending.isEmpty()) {
      return false;
    }
    key = descending.removeLast();
    return true;
  }

  @Override
  public byte[] key() {
    return key;
  }

  @Override
  public ByteSlice value() {
    return new ByteSlice().wrap(fetch.apply(key));
  }

  @Override
  public long memoryBytes() {
    return descending.size() * (24L + key.length);
  }

  @Override
  public void close() {
    found.close();
  }
}

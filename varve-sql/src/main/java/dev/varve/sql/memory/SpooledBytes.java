package dev.varve.sql.memory;

import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.StreamedBytes;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Objects;

/// A client's `bytea` that waits in a temporary file for its statement.
///
/// @threads safe
public final class SpooledBytes extends StreamedBytes implements AutoCloseable {
  /// Where the bytes come from.
  public interface Source {
    /// Fills the start of an array, or throws.
    void fill(byte[] into, int count);
  }

  private static final int BUFFER_BYTES = 64 << 10;

  private final SpillFile file;
  private final long start;

  private SpooledBytes(SpillFile file, long start, int length) {
    super(length);
    this.file = file;
    this.start = start;
  }

  /// Returns the size from which a value should wait on disk.
  public static long bytesMin(Store store) {
    return Math.max(Threshold.STREAMED_BYTES.standard, store.options().memory().bytes() / 16);
  }

  /// Copies a value to a new file.
  public static SpooledBytes receive(Store store, int length, Source source) {
    SpillFile file = store.createSpillFile();
    try {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int left = length; left > 0; left -= buffer.length) {
        source.fill(buffer, Math.min(left, buffer.length));
        file.output().write(buffer, 0, Math.min(left, buffer.length));
      }
      return new SpooledBytes(file, 0, length);
    } catch (IOException e) {
      file.close();
      throw failure(e);
    } catch (RuntimeException | Error e) {
      file.close();
      throw e;
    }
  }

  /// Returns a range as a value of its own, which is valid until this one is closed.
  public StreamedBytes slice(int from, int count) {
    return new SpooledBytes(
        file, start + Objects.checkFromIndexSize(from, count, length(this)), count);
  }

  @Override
  protected byte[] read(int from, int count) {
    byte[] bytes = new byte[count];
    synchronized (file) {
      try {
        new DataInputStream(file.input(start + from)).readFully(bytes);
      } catch (IOException e) {
        throw failure(e);
      }
    }
    return bytes;
  }

  private static SqlException failure(IOException cause) {
    return new SqlException(
        SqlState.IO_ERROR,
        "cannot keep a large value in a temporary file: " + cause.getMessage(),
        cause);
  }

  /// Deletes the file.
  @Override
  public void close() {
    file.close();
  }
}

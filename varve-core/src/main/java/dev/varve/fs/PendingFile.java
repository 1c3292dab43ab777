package dev.varve.fs;

import java.io.IOException;
import java.io.OutputStream;

/// New bytes of a file, which count only after [#commit].
///
/// @threads one at a time
/// @lifetime until [#close]
public abstract class PendingFile extends OutputStream {
  /// For implementations.
  protected PendingFile() {}

  /// Makes the bytes durable, and returns the file's length.
  ///
  /// @throws IOException if an I/O error occurs
  public abstract long commit() throws IOException;

  @Override
  public final void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public abstract void write(byte[] bytes, int offset, int length) throws IOException;
}

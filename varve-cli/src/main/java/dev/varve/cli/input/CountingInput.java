package dev.varve.cli.input;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/// Counts the bytes that are read, and reports the total after each read.
public final class CountingInput extends InputStream {
  private final InputStream in;
  private final LongConsumer listener;
  private long count;

  /// Wraps a stream. An exception from the listener fails the read.
  public CountingInput(InputStream in, LongConsumer listener) {
    this.in = in;
    this.listener = listener;
  }

  /// Returns the number of bytes read.
  public long count() {
    return count;
  }

  @Override
  public int read() throws IOException {
    int next = in.read();
    listener.accept(count += next < 0 ? 0 : 1);
    return next;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    int read = in.read(buffer, offset, length);
    listener.accept(count += Math.max(0, read));
    return read;
  }

  @Override
  public int available() throws IOException {
    return in.available();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}

package dev.varve.server.sql;

import dev.varve.kv.SpillFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;
import org.jspecify.annotations.Nullable;

/// Reads a spill file at any position.
final class SpillChannel implements SeekableByteChannel {
  private static final int READ_BYTES_MAX = 1 << 16;

  private final SpillFile file;
  private long position;
  private boolean open = true;

  /// The stream at `position`, or null after a seek.
  private @Nullable InputStream in;

  SpillChannel(SpillFile file) {
    this.file = file;
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    if (!open) {
      throw new ClosedChannelException();
    }
    if (position >= file.size()) {
      return -1;
    }
    if (in == null) {
      in = file.input(position);
    }
    byte[] bytes = new byte[Math.min(target.remaining(), READ_BYTES_MAX)];
    int count = in.readNBytes(bytes, 0, bytes.length);
    target.put(bytes, 0, count);
    position += count;
    return count;
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public SeekableByteChannel position(long wanted) {
    if (wanted < 0) {
      throw new IllegalArgumentException("negative position " + wanted);
    }
    if (wanted != position) {
      position = wanted;
      in = null;
    }
    return this;
  }

  @Override
  public long size() {
    return file.size();
  }

  @Override
  public int write(ByteBuffer source) {
    throw new NonWritableChannelException();
  }

  @Override
  public SeekableByteChannel truncate(long size) {
    throw new NonWritableChannelException();
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public void close() {
    open = false;
  }
}

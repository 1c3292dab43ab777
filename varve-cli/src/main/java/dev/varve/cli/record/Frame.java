package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.SpillFile;
import dev.varve.kv.VarveException;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Collects a message as it arrives. A large one waits in a temporary file, which is deleted before
/// the system writes it to the disk.
///
/// @threads one at a time
final class Frame implements AutoCloseable {
  private final int limit;
  private final int heldMax;
  private final Supplier<SpillFile> files;
  private ByteBuffer held = ByteBuffer.allocate(0);
  private @Nullable SpillFile file;
  private long size;

  /// A frame that grows beyond the limit is only measured.
  Frame(int limit, int heldMax, Supplier<SpillFile> files) {
    this.limit = limit;
    this.heldMax = heldMax;
    this.files = files;
  }

  long size() {
    return size;
  }

  boolean fits() {
    return size <= limit;
  }

  Frame add(ByteBuffer part) throws IOException {
    size += part.remaining();
    if (!fits()) {
      close();
    } else if (size <= heldMax) {
      if (size > held.capacity()) {
        held =
            ByteBuffer.allocate((int) Math.clamp(2L * held.capacity(), size, heldMax))
                .put(held.flip());
      }
      held.put(part);
    } else {
      try {
        spill(part);
      } catch (VarveException e) {
        throw new IOException(e);
      }
    }
    return this;
  }

  private void spill(ByteBuffer part) throws IOException {
    if (file == null) {
      file = files.get();
      file.output().write(held.array(), 0, held.position());
      held = ByteBuffer.allocate(0);
    }
    var _ = Channels.newChannel(file.output()).write(part);
  }

  InputStream input() {
    return file != null ? file.input() : new ByteArrayInputStream(held.array(), 0, held.position());
  }

  /// Returns a range, which is valid until the frame is closed.
  ByteBuffer view(long from, long to) throws IOException {
    int length = (int) (to - from);
    if (file == null) {
      return held.slice((int) from, length);
    }
    try {
      return file.map().asSlice(from, length).asByteBuffer();
    } catch (IOException _) {
      // The file is encrypted.
      byte[] bytes = new byte[length];
      new DataInputStream(file.input(from)).readFully(bytes);
      return ByteBuffer.wrap(bytes);
    }
  }

  String text() throws IOException {
    return new String(input().readAllBytes(), UTF_8);
  }

  /// Hands the file to a message, and returns what deletes it.
  Runnable detach() {
    SpillFile taken = file;
    file = null;
    return taken == null ? () -> {} : taken::close;
  }

  @Override
  public void close() {
    detach().run();
    held = ByteBuffer.allocate(0);
  }
}

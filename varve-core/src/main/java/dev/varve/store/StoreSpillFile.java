package dev.varve.store;

import dev.varve.crypto.FileCipher;
import dev.varve.format.StoreFileName;
import dev.varve.fs.MapMode;
import dev.varve.fs.MappedRegion;
import dev.varve.fs.StoreFile;
import dev.varve.kv.SpillFile;
import dev.varve.kv.StoreIoException;
import dev.varve.store.commit.ObsoleteFiles;
import dev.varve.store.commit.StoreCore;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A spill file. Its name is removed at once where the platform allows that, so a crash leaves
/// nothing behind. Elsewhere it is removed on close, or by the first flush after a crash.
///
/// An encrypted one is written in whole chunks; its incomplete last chunk stays in memory.
///
/// @threads one at a time; [#close] any
final class StoreSpillFile implements SpillFile {
  private static final int BUFFER_BYTES = 16 << 10;

  private final StoreCore store;
  private final Consumer<StoreSpillFile> onClose;
  private final List<String> names;
  private final StoreFile file;
  private final boolean unlinked;
  private final @Nullable EncryptedChunks chunks;
  private final Output output = new Output();
  private final AtomicBoolean closed = new AtomicBoolean();
  private @Nullable MappedRegion mapping;

  StoreSpillFile(StoreCore store, Consumer<StoreSpillFile> onClose) {
    this.store = store;
    this.onClose = onClose;
    long number = store.environment().random().nextLong();
    this.names = List.of(StoreFileName.spill(number));
    Path directory =
        store.isReadOnly() ? Path.of(System.getProperty("java.io.tmpdir")) : store.directory();
    Path path = directory.resolve(names.getFirst());
    // Keeps a flush from deleting it as a leftover.
    store.copiedFiles().hold(names);
    try {
      this.file = store.fileSystem().create(path);
    } catch (IOException e) {
      ObsoleteFiles.release(store, names);
      throw new StoreIoException("cannot create the temporary file " + path, e);
    }
    this.unlinked = tryUnlink();
    FileCipher cipher = store.id().cipher().forFile(EncryptedChunks.KIND, 0, number);
    this.chunks = cipher == null ? null : new EncryptedChunks(file, cipher, BUFFER_BYTES);
  }

  private boolean tryUnlink() {
    try {
      store.fileSystem().delete(file.path());
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public OutputStream output() {
    return output;
  }

  @Override
  public InputStream input(long position) {
    return new BufferedInputStream(
        new Input(Objects.checkIndex(position, size() + 1)), BUFFER_BYTES);
  }

  @Override
  public long size() {
    return output.written + output.buffer.position();
  }

  @Override
  public synchronized MemorySegment map() throws IOException {
    if (chunks != null) {
      throw new IOException("the spill file of an encrypted store cannot be mapped");
    }
    if (mapping == null) {
      output.flush();
      mapping = file.map(MapMode.READ_ONLY);
    }
    return mapping.segment();
  }

  private synchronized void unmap() throws IOException {
    if (mapping != null) {
      mapping.close();
    }
  }

  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    try {
      try {
        file.close();
      } finally {
        unmap();
      }
    } catch (IOException e) {
      // The content is being discarded, so nothing is lost.
    }
    if (!unlinked) {
      tryUnlink();
    }
    ObsoleteFiles.release(store, names);
    onClose.accept(this);
  }

  private final class Output extends OutputStream {
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private long written;

    @Override
    public void write(int value) throws IOException {
      makeSpace();
      buffer.put((byte) value);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      Objects.checkFromIndexSize(offset, length, bytes.length);
      for (int done = 0; done < length; ) {
        makeSpace();
        int part = Math.min(length - done, buffer.remaining());
        buffer.put(bytes, offset + done, part);
        done += part;
      }
    }

    private void makeSpace() throws IOException {
      if (closed.get()) {
        throw new IOException("the spill file or its store is closed");
      }
      if (mapping != null) {
        throw new IOException("the spill file is mapped");
      }
      if (!buffer.hasRemaining()) {
        flush();
      }
    }

    @Override
    public void flush() throws IOException {
      if (chunks == null && buffer.position() > 0) {
        file.write(written, MemorySegment.ofArray(buffer.array()).asSlice(0, buffer.position()));
      } else if (chunks != null && !buffer.hasRemaining()) {
        chunks.write(written, buffer.array());
      } else {
        return;
      }
      written += buffer.position();
      buffer.clear();
    }
  }

  private final class Input extends InputStream {
    private long position;

    Input(long position) {
      this.position = position;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      output.flush();
      int count;
      if (chunks == null) {
        count = file.read(position, MemorySegment.ofArray(bytes).asSlice(offset, length));
      } else if (position < output.written) {
        count = chunks.read(position, bytes, offset, length);
      } else if (closed.get()) {
        throw new IOException("the spill file or its store is closed");
      } else {
        count = (int) Math.min(length, size() - position);
        output.buffer.get((int) (position - output.written), bytes, offset, count);
      }
      position += count;
      return count == 0 && length > 0 ? -1 : count;
    }
  }
}

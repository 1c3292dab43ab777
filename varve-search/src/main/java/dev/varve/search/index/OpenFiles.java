package dev.varve.search.index;

import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.kv.VarveException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.lucene.index.CorruptIndexException;
import org.jspecify.annotations.Nullable;

/// The open files of one index, shared by its readers and its writer.
///
/// A file is first read block by block from the store, so a short process copies nothing. Once that
/// has cost more than a copy would, the file is copied to contiguous memory: to a native buffer if
/// it is small, otherwise to a mapped spill file, which the operating system can page out. An
/// encrypted store has only buffers, so its files stay in blocks once the memory is used up.
final class OpenFiles {
  private static final int BUFFER_BYTES_MAX = 512 << 10;

  private final Store store;
  private final Resources resources;
  private final Map<Manifest.File, Handle> open = new HashMap<>();

  OpenFiles(Store store, Resources resources) {
    this.store = store;
    this.resources = resources;
  }

  /// Reads a stored value.
  interface Source {
    byte @Nullable [] get(byte[] key);
  }

  synchronized Handle acquire(Manifest.File file) {
    Handle handle = open.computeIfAbsent(file, Handle::new);
    handle.users++;
    return handle;
  }

  /// A file and its contiguous copy, if it has one.
  final class Handle {
    final Manifest.File file;
    private final AtomicLong blocksRead = new AtomicLong();
    private volatile @Nullable MemorySegment memory;
    private Runnable free = () -> {};
    private int users;

    private Handle(Manifest.File file) {
      this.file = file;
    }

    @Nullable MemorySegment memory() {
      return memory;
    }

    byte[] block(Source source, int number) throws IOException {
      if (blocksRead.incrementAndGet() % (2L * file.blocks() + 16) == 0) {
        copy(source);
      }
      return read(source, number);
    }

    private byte[] read(Source source, int number) throws IOException {
      byte[] block = source.get(Manifest.blockKey(file.id(), number));
      if (block == null
          || block.length
              != Math.min(
                  Manifest.BLOCK_BYTES, file.length() - (long) number * Manifest.BLOCK_BYTES)) {
        throw new CorruptIndexException(
            "block " + number + " is missing or has the wrong size", "file " + file.id());
      }
      return block;
    }

    private synchronized void copy(Source source) {
      try {
        if (memory != null) {
          return;
        }
        if (store.keyProvider().isPresent()) {
          boolean _ = copyToBuffer(source);
        } else if (file.length() > BUFFER_BYTES_MAX || !copyToBuffer(source)) {
          copyToSpillFile(source);
        }
      } catch (IOException | VarveException _) {
        // Without disk space or descriptors the blocks stay readable, and report their own errors.
      }
    }

    private boolean copyToBuffer(Source source) throws IOException {
      if (!resources.tryReserve(store, file.length())) {
        return false;
      }
      try {
        MemorySegment buffer = Arena.ofAuto().allocate(file.length(), 64);

        for (int i = 0; i < file.blocks(); i++) {
          buffer
              .asSlice((long) i * Manifest.BLOCK_BYTES)
              .copyFrom(MemorySegment.ofArray(read(source, i)));
        }
        free = () -> resources.release(file.length());
        memory = buffer;
        return true;
      } finally {
        if (memory == null) {
          resources.release(file.length());
        }
      }
    }

    private void copyToSpillFile(Source source) throws IOException {
      SpillFile spill = store.createSpillFile();
      try {
        for (int i = 0; i < file.blocks(); i++) {
          spill.output().write(read(source, i));
        }
        free = spill::close;
        memory = spill.map();
      } finally {
        if (memory == null) {
          spill.close();
        }
      }
    }

    void release() {
      synchronized (OpenFiles.this) {
        if (--users > 0) {
          return;
        }
        open.remove(file);
      }
      free.run();
    }
  }
}

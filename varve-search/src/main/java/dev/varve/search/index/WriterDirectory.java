package dev.varve.search.index;

import dev.varve.sql.storage.DerivedStorage;
import dev.varve.sql.storage.DerivedView;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.OutputStreamIndexOutput;
import org.jspecify.annotations.Nullable;

/// The files of an index's writer. Queries see none of them until [#publish].
final class WriterDirectory extends BlockDirectory {
  private static final int BLOCKS_PER_WRITE = 16;

  /// A range delete holds up other commits, so a large file is deleted in parts.
  private static final int BLOCKS_PER_DELETE = 128;

  /// Whether the files that it began with are in an earlier format.
  final boolean wasObsolete;

  private final DerivedStorage storage;
  private final Map<String, Manifest.File> files;
  private final AtomicLong nextId;

  /// Files that Lucene has deleted, but that the published manifest may still list.
  private final Queue<Manifest.File> obsolete = new ConcurrentLinkedQueue<>();

  WriterDirectory(DerivedStorage storage, OpenFiles openFiles) {
    super(openFiles);
    this.storage = storage;
    Manifest manifest = Manifest.decode(storage.get(Manifest.KEY));
    files = new ConcurrentHashMap<>(manifest.files());
    nextId = new AtomicLong(manifest.nextFileId());
    wasObsolete = manifest.isObsolete();
    deleteUnlisted();
  }

  /// Deletes the blocks that a crash or an abandoned merge left behind.
  private void deleteUnlisted() {
    DerivedStorage.Edit edit = storage.edit();
    long first = 0;
    for (long id : files.values().stream().mapToLong(Manifest.File::id).sorted().toArray()) {
      if (first < id) {
        edit.delete(Manifest.blockKey(first, 0), Manifest.blockKey(id - 1, Integer.MAX_VALUE));
      }
      first = id + 1;
    }
    edit.delete(Manifest.blockKey(first, 0), Manifest.blockKey(Long.MAX_VALUE, 0));
    edit.commit();
  }

  /// A merge can release its inputs after the commit that replaced them.
  boolean hasObsoleteFiles() {
    return !obsolete.isEmpty();
  }

  /// Atomically makes Lucene's latest commit visible and removes the changes that it contains.
  void publish(List<DerivedView.Change> applied) throws IOException {
    SegmentInfos commit = SegmentInfos.readLatestCommit(this);
    Map<String, Manifest.File> listed = new TreeMap<>();
    for (String name : commit.files(true)) {
      listed.put(name, file(name));
    }
    DerivedStorage.Edit edit = storage.edit();
    edit.put(
        Manifest.KEY,
        new Manifest(Manifest.FORMAT, commit.getGeneration(), nextId.get(), listed).encode());
    applied.forEach(edit::applied);
    int blocks = 0;
    for (Manifest.File file = obsolete.poll(); file != null; file = obsolete.poll()) {
      for (int first = 0; first < file.blocks(); first += BLOCKS_PER_DELETE) {
        if (blocks >= BLOCKS_PER_DELETE) {
          edit.commit();
          edit = storage.edit();
          blocks = 0;
        }
        edit.delete(
            Manifest.blockKey(file.id(), first),
            Manifest.blockKey(file.id(), first + BLOCKS_PER_DELETE - 1));
        blocks += Math.min(BLOCKS_PER_DELETE, file.blocks() - first);
      }
    }
    edit.commit();
  }

  @Override
  Map<String, Manifest.File> files() {
    return files;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return storage.get(key);
  }

  @Override
  public IndexOutput createOutput(String name, IOContext context) {
    return new OutputStreamIndexOutput(name, name, new BlockStream(name), 4096);
  }

  @Override
  public void deleteFile(String name) throws IOException {
    obsolete.add(file(name));
    files.remove(name);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    files.put(to, file(from));
    files.remove(from);
  }

  private final class BlockStream extends OutputStream {
    private final String name;
    private final long id = nextId.getAndIncrement();
    private final ByteBuffer block = ByteBuffer.allocate(Manifest.BLOCK_BYTES);
    private DerivedStorage.Edit edit = storage.edit();
    private int blocks;
    private long length;
    private boolean closed;

    BlockStream(String name) {
      this.name = name;
      files.put(name, new Manifest.File(id, 0));
    }

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
      for (int done = 0; done < count; ) {
        if (!block.hasRemaining()) {
          endBlock(false);
        }
        int part = Math.min(count - done, block.remaining());
        block.put(bytes, offset + done, part);
        done += part;
      }
      length += count;
    }

    private void endBlock(boolean last) {
      edit.put(Manifest.blockKey(id, blocks++), Arrays.copyOf(block.array(), block.position()));
      block.clear();
      if (last || blocks % BLOCKS_PER_WRITE == 0) {
        edit.commit();
        edit = storage.edit();
      }
    }

    @Override
    public void close() {
      if (!closed && length > 0) {
        closed = true;
        files.put(name, new Manifest.File(id, length));
        endBlock(true);
      }
    }
  }
}

package dev.varve.search.index;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.lucene.store.BaseDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.NoLockFactory;

/// A Lucene directory whose files are blocks in the store. It is read-only unless a subclass
/// writes.
abstract class BlockDirectory extends BaseDirectory implements OpenFiles.Source {
  private final OpenFiles openFiles;

  BlockDirectory(OpenFiles openFiles) {
    super(NoLockFactory.INSTANCE);
    this.openFiles = openFiles;
  }

  abstract Map<String, Manifest.File> files();

  final Manifest.File file(String name) throws NoSuchFileException {
    Manifest.File file = files().get(name);
    if (file == null) {
      throw new NoSuchFileException(name);
    }
    return file;
  }

  @Override
  public String[] listAll() {
    return files().keySet().stream().sorted().toArray(String[]::new);
  }

  @Override
  public long fileLength(String name) throws IOException {
    return file(name).length();
  }

  @Override
  public IndexInput openInput(String name, IOContext context) throws IOException {
    return new BlockInput(name, this, openFiles.acquire(file(name)));
  }

  @Override
  public IndexOutput createOutput(String name, IOContext context) {
    throw new UnsupportedOperationException("read-only");
  }

  @Override
  public IndexOutput createTempOutput(String prefix, String suffix, IOContext context) {
    return createOutput(
        getTempFileName(prefix, suffix, ThreadLocalRandom.current().nextLong(Long.MAX_VALUE)),
        context);
  }

  @Override
  public void deleteFile(String name) throws IOException {
    throw new UnsupportedOperationException("read-only");
  }

  @Override
  public void rename(String from, String to) throws IOException {
    throw new UnsupportedOperationException("read-only");
  }

  /// Recovery yields a prefix of the commit order, so blocks are durable whenever their manifest
  /// is.
  @Override
  public void sync(Collection<String> names) {}

  @Override
  public void syncMetaData() {}

  @Override
  public Set<String> getPendingDeletions() {
    return Set.of();
  }

  @Override
  public void close() {}
}

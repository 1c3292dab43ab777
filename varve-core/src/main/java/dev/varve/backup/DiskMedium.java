package dev.varve.backup;

import dev.varve.format.StoreFileName;
import dev.varve.fs.AtomicFile;
import dev.varve.fs.DirectoryLock;
import dev.varve.fs.FileSystem;
import dev.varve.fs.FilesInUse;
import dev.varve.fs.ObjectStorage;
import dev.varve.fs.OpenMode;
import dev.varve.fs.PendingFile;
import dev.varve.fs.StoreFile;
import dev.varve.fs.SyncMode;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.FormatException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;

/// A backup directory in a file system.
record DiskMedium(FileSystem fs, Path path) implements BackupMedium {

  @Override
  public boolean checksWrites() {
    return false;
  }

  @Override
  public void createDirectory() throws IOException {
    if (!fs.exists(path)) {
      fs.createDirectories(path);
    }
  }

  @Override
  public void makePrivate() throws IOException {
    fs.makePrivate(path);
  }

  @Override
  public DirectoryLock lock() throws IOException {
    return fs.lock(path.resolve(StoreFileName.LOCK));
  }

  @Override
  public List<String> list() throws IOException {
    if (!fs.isDirectory(path)) {
      throw new FormatException(path, "there are no backups in " + path + ": no such directory");
    }
    List<String> names = fs.list(path);
    if (names.stream().anyMatch(name -> name.endsWith(ObjectStorage.APPENDIX))) {
      throw new FormatException(
          path,
          path
              + " was downloaded from object storage; first join its files, as"
              + " docs/operations/object-storage.md shows");
    }
    return names;
  }

  @Override
  public boolean exists(String name) throws IOException {
    return fs.exists(path.resolve(name));
  }

  @Override
  public long size(String name) throws IOException {
    return fs.size(path.resolve(name));
  }

  @Override
  public Source open(String name) throws IOException {
    StoreFile file = fs.open(path.resolve(name), OpenMode.READ);
    return new Source() {

      @Override
      public int read(long position, byte[] target, int length) throws IOException {
        return file.read(position, MemorySegment.ofArray(target).asSlice(0, length));
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }

  @Override
  public byte[] read(String name, int bytesMax) throws IOException {
    try (StoreFile file = fs.open(path.resolve(name), OpenMode.READ)) {
      long size = file.size();
      if (size > bytesMax) {
        throw CorruptionException.ofBackup(
            file.path(), 0, "at most " + bytesMax + " bytes", size + " bytes");
      }
      byte[] bytes = new byte[(int) size];
      file.readFully(0, MemorySegment.ofArray(bytes));
      return bytes;
    }
  }

  @Override
  public PendingFile create(String name, long bytesMax) throws IOException {
    return new Output(fs.create(path.resolve(name)), 0);
  }

  @Override
  public PendingFile append(String name, long offset) throws IOException {
    if (offset == 0) {
      if (exists(name)) {
        FilesInUse.delete(fs, path.resolve(name));
      }
      create(name, 0).close();
      sync();
    }
    return new Output(fs.open(path.resolve(name), OpenMode.READ_WRITE), offset);
  }

  @Override
  public void publish(String name, byte[] bytes) throws IOException {
    Path temporary = path.resolve(name + StoreFileName.TEMPORARY_SUFFIX);
    try (AtomicFile file = AtomicFile.begin(fs, path.resolve(name), temporary)) {
      file.append(bytes, 0, bytes.length);
      file.commit();
    }
  }

  @Override
  public long delete(List<String> names) throws IOException {
    long freed = 0;
    for (String name : names) {
      freed += size(name);
      FilesInUse.delete(fs, path.resolve(name));
    }
    return freed;
  }

  @Override
  public void sync() throws IOException {
    fs.syncDirectory(path);
  }

  private static final class Output extends PendingFile {
    private final StoreFile file;
    private long position;

    Output(StoreFile file, long position) {
      this.file = file;
      this.position = position;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      file.write(position, MemorySegment.ofArray(bytes).asSlice(offset, length));
      position += length;
    }

    @Override
    public long commit() throws IOException {
      file.sync(SyncMode.FULL);
      return position;
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}

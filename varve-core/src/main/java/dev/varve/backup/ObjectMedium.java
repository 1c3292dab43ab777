package dev.varve.backup;

import dev.varve.fs.DirectoryLock;
import dev.varve.fs.ObjectStorage;
import dev.varve.fs.PendingFile;
import dev.varve.kv.FormatException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// A backup directory in object storage.
final class ObjectMedium implements BackupMedium {
  private final ObjectStorage storage;
  private final Path path;
  private boolean created;

  ObjectMedium(ObjectStorage storage, Path path) {
    this.storage = storage;
    this.path = path;
  }

  @Override
  public boolean checksWrites() {
    return true;
  }

  @Override
  public void createDirectory() {
    created = true; // It appears with its first file.
  }

  @Override
  public DirectoryLock lock() throws IOException {
    return storage.lock(path);
  }

  @Override
  public List<String> list() throws IOException {
    List<String> names = storage.list(path);
    if (names.isEmpty() && !created) {
      throw new FormatException(path, "there are no backups in " + path + ": no such prefix");
    }
    return names;
  }

  @Override
  public boolean exists(String name) throws IOException {
    try {
      return size(name) >= 0;
    } catch (NoSuchFileException _) {
      return false;
    }
  }

  @Override
  public long size(String name) throws IOException {
    return storage.size(path.resolve(name));
  }

  @Override
  public boolean isReadable(String name) throws IOException {
    return storage.isReadable(path.resolve(name));
  }

  @Override
  public Set<String> archived() throws IOException {
    return storage.archived(path);
  }

  @Override
  public void discard(List<String> names) {
    storage.discard(path, names);
  }

  @Override
  public Source open(String name) throws IOException {
    SeekableByteChannel file = storage.open(path.resolve(name));
    return new Source() {

      @Override
      public int read(long position, byte[] target, int length) throws IOException {
        return Channels.newInputStream(file.position(position)).readNBytes(target, 0, length);
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }

  @Override
  public byte[] read(String name, int bytesMax) throws IOException {
    return storage.read(path.resolve(name), bytesMax);
  }

  @Override
  public PendingFile create(String name, long bytesMax) {
    return storage.create(path.resolve(name), bytesMax);
  }

  @Override
  public PendingFile append(String name, long offset) throws IOException {
    return storage.append(path.resolve(name), offset);
  }

  @Override
  public void publish(String name, byte[] bytes) throws IOException {
    storage.replace(path.resolve(name), bytes);
  }

  @Override
  public long delete(List<String> names) throws IOException {
    return storage.delete(path, names);
  }

  @Override
  public void sync() {
    // Every change is already durable.
  }
}

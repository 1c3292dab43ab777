package dev.varve.cluster.backup;

import dev.varve.cluster.storage.Disk;
import dev.varve.fs.ObjectStorage;
import dev.varve.fs.OsFileSystem;
import dev.varve.fs.PendingFile;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

/// A [Volume] on this host or in object storage. It touches only files with the names that backups
/// use.
public record Directory(Path path) implements Volume {
  /// Writes the contents of a file.
  @FunctionalInterface
  interface Contents {
    void writeTo(OutputStream file) throws IOException;
  }

  private Path resolve(String file) {
    if (!FileNames.isValid(file)) {
      throw new UsageException("not a file of a backup: " + file);
    }
    return path.resolve(file);
  }

  private List<String> names() {
    ObjectStorage storage = ObjectStorage.of(path);
    try {
      return storage != null
          ? storage.list(path)
          : Disk.list(path).stream().map(file -> String.valueOf(file.getFileName())).toList();
    } catch (IOException e) {
      throw new StoreIoException("cannot list " + path, e);
    }
  }

  private InputStream input(String file, long offset) throws IOException {
    ObjectStorage storage = ObjectStorage.of(path);
    SeekableByteChannel channel =
        storage != null ? storage.open(resolve(file)) : Files.newByteChannel(resolve(file));
    return Channels.newInputStream(channel.position(offset));
  }

  /// Returns whether the directory has files of a cluster's backups.
  public boolean isUsed() {
    return names().stream().anyMatch(FileNames::isValid);
  }

  @Override
  public List<String> list() {
    List<String> names = names();
    if (names.stream().anyMatch(name -> name.matches("backup-\\d+\\.manifest"))) {
      throw new UsageException(
          path + " has backups of a single store, which 'varve restore' reads; use another name");
    }
    if (names.stream().anyMatch(name -> name.endsWith(ObjectStorage.APPENDIX))) {
      throw new UsageException(
          path
              + " was downloaded from object storage; first join its files, as"
              + " docs/operations/object-storage.md shows");
    }
    return names.stream().filter(FileNames::isValid).toList();
  }

  @Override
  public List<String> cold() {
    ObjectStorage storage = ObjectStorage.of(path);
    try {
      return storage == null
          ? List.of()
          : storage.archived(path).stream().filter(FileNames::isValid).toList();
    } catch (IOException e) {
      throw new StoreIoException("cannot list " + path, e);
    }
  }

  public boolean has(String file) {
    return Files.exists(resolve(file));
  }

  /// Returns whether a file exists, and is not in an archive class of object storage.
  boolean isReadable(String file) {
    ObjectStorage storage = ObjectStorage.of(path);
    try {
      return storage == null ? has(file) : storage.isReadable(resolve(file));
    } catch (IOException e) {
      throw new StoreIoException("cannot read " + resolve(file), e);
    }
  }

  /// Deletes a file that nothing refers to, unless object storage forbids that.
  void discard(String file) {
    ObjectStorage storage = ObjectStorage.of(path);
    if (storage == null) {
      var _ = delete(List.of(file));
    } else {
      storage.discard(path, List.of(file));
    }
  }

  @Override
  public InputStream open(String file) {
    try {
      return input(file, 0);
    } catch (IOException e) {
      throw new StoreIoException("cannot read " + resolve(file), e);
    }
  }

  /// Returns up to `length` bytes of a file; none at its end.
  public byte[] read(String file, long offset, int length) {
    try (InputStream in = input(file, offset)) {
      return in.readNBytes(length);
    } catch (IOException e) {
      throw new StoreIoException("cannot read " + resolve(file), e);
    }
  }

  @Override
  public String check(Manifest.Run run) {
    MessageDigest digest = Manifest.sha256();
    try (InputStream in = new DigestInputStream(input(run.file(), 0), digest)) {
      in.transferTo(OutputStream.nullOutputStream());
      return HexFormat.of().formatHex(digest.digest()).equals(run.sha256())
          ? ""
          : run.file() + " is corrupt";
    } catch (IOException e) {
      return run.file() + " cannot be read: " + e;
    }
  }

  @Override
  public String check(Manifest.Log log) {
    try (InputStream in = input(log.file(), 0)) {
      return Blocks.areValid(in, log.bytes()) ? "" : log.file() + " is corrupt";
    } catch (EOFException _) {
      return log.file() + " is too short";
    } catch (IOException e) {
      return log.file() + " cannot be read: " + e;
    }
  }

  /// Stores a manifest, which makes its backup exist. Doing so again has no effect.
  public void publish(String file, Manifest manifest) {
    if (!has(file)) {
      try {
        var _ = create(file, out -> out.write(manifest.toBytes()));
      } catch (StoreIoException e) {
        // Another node that shares the object storage can be first.
        if (!(e.getCause() instanceof FileAlreadyExistsException)) {
          throw e;
        }
      }
    }
  }

  /// Creates a file atomically and durably, for its owner alone, and returns its size.
  long create(String file, Contents contents) {
    Path target = resolve(file);
    ObjectStorage storage = ObjectStorage.of(path);
    try {
      if (storage != null) {
        return upload(storage.create(target), contents);
      }
      OsFileSystem.INSTANCE.createDirectories(path);
      Path temporary = Files.createTempFile(path, file + "-", ".tmp");
      try {
        try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
          write(channel, contents);
        }
        Disk.rename(temporary, target);
        return Files.size(target);
      } finally {
        Files.deleteIfExists(temporary);
      }
    } catch (IOException e) {
      throw new StoreIoException("cannot write " + target, e);
    }
  }

  /// Durably replaces the part of a file from `offset` on, and returns the file's size. The offset
  /// 0 creates it.
  long append(String file, long offset, Contents contents) {
    ObjectStorage storage = ObjectStorage.of(path);
    if (storage == null && offset == 0 && !has(file)) {
      return create(file, contents);
    }
    try {
      if (storage != null) {
        return upload(storage.append(resolve(file), offset), contents);
      }
      try (FileChannel channel = FileChannel.open(resolve(file), StandardOpenOption.WRITE)) {
        if (channel.size() < offset) {
          throw new ShardLog.GapException(file + " was truncated");
        }
        write(channel.truncate(offset).position(offset), contents);
        return channel.position();
      }
    } catch (NoSuchFileException _) {
      throw new ShardLog.GapException(file + " was deleted");
    } catch (IOException e) {
      throw new StoreIoException("cannot write " + resolve(file), e);
    }
  }

  private static long upload(PendingFile file, Contents contents) throws IOException {
    try (file) {
      contents.writeTo(file);
      return file.commit();
    }
  }

  private static void write(FileChannel channel, Contents contents) throws IOException {
    OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel));
    contents.writeTo(out);
    out.flush();
    channel.force(true);
  }

  @Override
  public long delete(List<String> files) {
    ObjectStorage storage = ObjectStorage.of(path);
    long freed = 0;
    try {
      if (storage != null) {
        return storage.delete(path, files.stream().filter(FileNames::isValid).toList());
      }
      for (String file : files) {
        long bytes = resolve(file).toFile().length();
        freed += Files.deleteIfExists(resolve(file)) ? bytes : 0;
      }
      if (freed > 0) {
        OsFileSystem.INSTANCE.syncDirectory(path);
      }
      return freed;
    } catch (IOException e) {
      throw new StoreIoException("cannot delete files in " + path, e);
    }
  }
}

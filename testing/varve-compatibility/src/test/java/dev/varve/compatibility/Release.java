package dev.varve.compatibility;

import dev.varve.fs.CrashImage;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.fs.StoreFile;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZInputStream;
import org.tukaani.xz.XZOutputStream;

/// The fixtures of one release, which [Freeze] wrote with that release's code.
record Release(Path directory) {
  /// Returns the releases that have a fixture of this name.
  static List<Release> with(String fixture) throws IOException {
    return list(Path.of("releases")).stream()
        .filter(directory -> Files.exists(directory.resolve(fixture)))
        .map(Release::new)
        .toList();
  }

  static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  static List<Path> filesBelow(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  static void copy(Path source, Path target) throws IOException {
    for (Path file : filesBelow(source)) {
      Path copy = target.resolve(source.relativize(file));
      Files.createDirectories(copy.getParent());
      Files.copy(file, copy);
    }
  }

  /// Copies a file or directory of a simulated disk.
  static void copy(MemoryFileSystem files, Path source, Path target) throws IOException {
    if (files.isDirectory(source)) {
      for (String name : files.list(source)) {
        copy(files, source.resolve(name), target.resolve(name));
      }
    } else {
      Files.createDirectories(target.getParent());
      Files.write(target, files.bytes(source));
    }
  }

  /// Returns a simulated disk that has a durable copy of a directory at `target`.
  static MemoryFileSystem load(Path source, Path target) throws IOException {
    MemoryFileSystem files = new MemoryFileSystem();
    for (Path file : filesBelow(source)) {
      Path copy = target.resolve(source.relativize(file));
      files.createDirectories(copy.getParent());
      try (StoreFile out = files.create(copy)) {
        out.write(0, MemorySegment.ofArray(Files.readAllBytes(file)));
      }
    }
    return files.crash(new CrashImage(0, CrashImage.Mode.ALL));
  }

  Path file(String name) {
    return directory.resolve(name);
  }

  /// Stores the files below `source` in a new zip archive. If its name ends in `.xz`, the archive
  /// is compressed as a whole, which stores the similar files of replicas only once.
  void pack(String archive, Path source) throws IOException {
    boolean solid = archive.endsWith(".xz");
    LZMA2Options options = new LZMA2Options();
    options.setDictSize(64 << 20);
    try (OutputStream file = Files.newOutputStream(file(archive));
        var zip = new ZipOutputStream(solid ? new XZOutputStream(file, options) : file)) {
      zip.setLevel(solid ? Deflater.NO_COMPRESSION : Deflater.BEST_COMPRESSION);
      for (Path each : filesBelow(source)) {
        zip.putNextEntry(new ZipEntry(source.relativize(each).toString()));
        Files.copy(each, zip);
      }
    }
  }

  /// Extracts an archive into `target`.
  void unpack(String archive, Path target) throws IOException {
    try (InputStream file = new BufferedInputStream(Files.newInputStream(file(archive)));
        var zip = new ZipInputStream(archive.endsWith(".xz") ? new XZInputStream(file) : file)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path path = target.resolve(entry.getName());
        Files.createDirectories(path.getParent());
        Files.copy(zip, path);
      }
    }
  }

  @Override
  public String toString() {
    return directory.getFileName().toString();
  }
}

package dev.varve.cli.transfer;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The products whose stores can be imported, and how their files are told.
enum ForeignKind {
  /// A directory with column families.
  ROCKSDB,
  /// A directory with `data.mdb`, or a file like it, with named databases.
  LMDB,
  /// A file with trees and hash maps.
  MAPDB,
  /// A file of H2's MVStore, with maps.
  MVSTORE,
  /// A directory of `.xd` files, with stores.
  XODUS;

  private static final int HEAD_BYTES = 24;

  /** Behind the header of LMDB's first page. */
  private static final int LMDB_MAGIC_OFFSET = 16;

  private static final byte[] LMDB_MAGIC = {(byte) 0xDE, (byte) 0xC0, (byte) 0xEF, (byte) 0xBE};
  private static final byte[] MVSTORE_MAGIC = "H:".getBytes(StandardCharsets.US_ASCII);

  /** The mark of MapDB's files, and the one of those that hold a store. */
  private static final byte[] MAPDB_MAGIC = {0x4A, 0x03};

  /// What `--from` calls it.
  String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// What `--from` knows.
  static List<String> ids() {
    return Arrays.stream(values()).map(ForeignKind::id).toList();
  }

  /// Whose store lies there, by its files; null when it is none of these.
  static @Nullable ForeignKind detect(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      return ofFile(path);
    }
    if (Files.exists(path.resolve("data.mdb"))) {
      return LMDB;
    }
    if (has(path, "*.xd")) {
      return XODUS;
    }
    return Files.exists(path.resolve("CURRENT")) && has(path, "MANIFEST-*") ? ROCKSDB : null;
  }

  private static boolean has(Path directory, String pattern) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, pattern)) {
      return files.iterator().hasNext();
    }
  }

  private static @Nullable ForeignKind ofFile(Path file) throws IOException {
    byte[] head;
    try (InputStream in = Files.newInputStream(file)) {
      head = in.readNBytes(HEAD_BYTES);
    }
    if (isAt(head, 0, MVSTORE_MAGIC)) {
      return MVSTORE;
    }
    if (isAt(head, 0, MAPDB_MAGIC)) {
      return MAPDB;
    }
    return isAt(head, LMDB_MAGIC_OFFSET, LMDB_MAGIC) ? LMDB : null;
  }

  private static boolean isAt(byte[] head, int offset, byte[] magic) {
    return head.length >= offset + magic.length
        && Arrays.equals(head, offset, offset + magic.length, magic, 0, magic.length);
  }
}

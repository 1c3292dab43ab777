package dev.varve.search.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The files of an index's current Lucene commit. An index without a manifest has generation 0 and
/// no files.
public record Manifest(int format, long generation, long nextFileId, Map<String, File> files) {
  static final byte[] KEY = {1};
  static final int FORMAT = 2;
  private static final byte BLOCK_PREFIX = 2;

  /// With its key, a block fits a B+Tree leaf that takes one read.
  static final int BLOCK_BYTES = 16_000;

  /// An immutable file. The id of a published file is never reused.
  record File(long id, long length) {
    int blocks() {
      return Math.toIntExact(Math.ceilDiv(length, BLOCK_BYTES));
    }
  }

  static byte[] blockKey(long fileId, int block) {
    return ByteBuffer.allocate(13).put(BLOCK_PREFIX).putLong(fileId).putInt(block).array();
  }

  static Manifest decode(byte @Nullable [] stored) {
    if (stored == null) {
      return new Manifest(FORMAT, 0, 1, Map.of());
    }
    ByteBuffer in = ByteBuffer.wrap(stored);
    int format = in.getInt();
    if (format < 1 || format > FORMAT) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "expected search index format "
              + FORMAT
              + ", found "
              + format
              + "; upgrade Varve or create the index again");
    }
    Manifest manifest = new Manifest(format, in.getLong(), in.getLong(), new HashMap<>());
    while (in.hasRemaining()) {
      byte[] name = new byte[Byte.toUnsignedInt(in.get())];
      in.get(name);
      manifest.files.put(new String(name, UTF_8), new File(in.getLong(), in.getLong()));
    }
    return manifest;
  }

  long bytes() {
    return files.values().stream().mapToLong(File::length).sum();
  }

  /// Returns whether the files are those of an earlier release. Nothing reads them: queries examine
  /// the rows until the index has been built again.
  boolean isObsolete() {
    return format < FORMAT;
  }

  /// Lucene's file names are short and ASCII.
  byte[] encode() {
    ByteBuffer out =
        ByteBuffer.allocate(
            20 + files.keySet().stream().mapToInt(name -> name.length() + 17).sum());
    out.putInt(format).putLong(generation).putLong(nextFileId);
    files.forEach((name, file) ->
        out.put((byte) name.length())
            .put(name.getBytes(UTF_8))
            .putLong(file.id())
            .putLong(file.length()));
    return out.array();
  }
}

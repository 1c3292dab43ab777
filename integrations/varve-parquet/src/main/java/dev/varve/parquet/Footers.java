package dev.varve.parquet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.LinkedHashMap;
import org.apache.parquet.hadoop.metadata.ParquetMetadata;
import org.jspecify.annotations.NullMarked;

/// The footers of the files that a statement has opened last. Parsing one takes longer than reading
/// a narrow range, and in object storage it costs a request.
///
/// @threads safe
@NullMarked
final class Footers {
  /// These stay whatever their size.
  private static final int FILES_MIN = 3;

  /// Estimates the heap that the description of a field or of a chunk takes.
  private static final int ENTRY_BYTES = 600;

  private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 64;

  private record Version(Path file, long size, FileTime modified) {}

  private final LinkedHashMap<Version, ParquetMetadata> known = new LinkedHashMap<>(4, 0.75f, true);
  private long bytes;

  ParquetMetadata of(Path file) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
    Version version = new Version(file, attributes.size(), attributes.lastModifiedTime());
    synchronized (known) {
      ParquetMetadata footer = known.get(version);
      if (footer != null) {
        return footer;
      }
    }
    try (ParquetRows rows = new ParquetRows(file)) {
      synchronized (known) {
        bytes += known.put(version, rows.footer()) == null ? weight(rows.footer()) : 0;
        while (known.size() > FILES_MIN && bytes > BYTES_MAX) {
          bytes -= weight(known.pollFirstEntry().getValue());
        }
      }
      return rows.footer();
    }
  }

  private static long weight(ParquetMetadata footer) {
    long columns = footer.getFileMetaData().getSchema().getPaths().size() + 1L;
    return ENTRY_BYTES * columns * (footer.getBlocks().size() + 1);
  }
}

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
/// a narrow range.
///
/// @threads safe
@NullMarked
final class Footers {
  private static final int FILES_MAX = 3;

  private record Version(Path file, long size, FileTime modified) {}

  private final LinkedHashMap<Version, ParquetMetadata> known = new LinkedHashMap<>(4, 0.75f, true);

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
      rows.checkSchema();
      synchronized (known) {
        known.put(version, rows.footer());
        if (known.size() > FILES_MAX) {
          known.pollFirstEntry();
        }
      }
      return rows.footer();
    }
  }
}

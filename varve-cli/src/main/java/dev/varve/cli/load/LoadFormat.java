package dev.varve.cli.load;

import dev.varve.cli.text.Nearest;
import dev.varve.kv.UsageException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The formats that `load` reads, with their file extensions.
public enum LoadFormat {
  /// Comma-separated values, or another detected delimiter.
  CSV("csv"),
  /// Tab-separated values.
  TSV("tsv"),
  /// One JSON object per line, or a JSON array of objects.
  JSONL("jsonl", "json", "ndjson"),
  /// One escaped key and value a line, as `dump` writes them.
  KV("kv"),
  /// A feature collection, or a sequence of features.
  GEOJSON("geojson", "geojsonl", "geo.json"),
  /// An Excel workbook.
  XLSX("xlsx", "xlsm"),
  /// A Parquet file.
  PARQUET("parquet", "parq", "pq"),
  /// A SQLite database, or the output of its `.dump`.
  SQLITE("sqlite", "sqlite3"),
  /// A robot's recording in MCAP.
  MCAP("mcap"),
  /// A bag of ROS 1, or of ROS 2 in a SQLite database.
  ROSBAG("rosbag", "bag", "db3");

  private static final String CHOICES = "csv, tsv, jsonl, geojson, xlsx, parquet, sqlite or kv";

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<String> extensions;

  LoadFormat(String... extensions) {
    this.extensions = List.of(extensions);
  }

  /// Returns the format of this name.
  ///
  /// @throws UsageException if there is none
  public static LoadFormat named(String name) {
    for (LoadFormat format : values()) {
      if (format.extensions.contains(name.toLowerCase(Locale.ROOT))) {
        return format;
      }
    }
    throw new UsageException(
        "there is no format '"
            + name
            + "'; "
            + Nearest.hint(name, Arrays.stream(values()).map(LoadFormat::text).toList()));
  }

  /// Returns the format that a file's name suggests.
  ///
  /// @throws UsageException if it suggests none
  public static LoadFormat ofFileName(String name) {
    LoadFormat format = find(name);
    if (format == null) {
      throw new UsageException(
          name.equals(InputFile.STANDARD_INPUT)
              ? name + " needs --format " + CHOICES
              : "cannot detect the format of '" + name + "'; use --format " + CHOICES);
    }
    return format;
  }

  /// Returns the format that a file's name suggests, or null.
  public static @Nullable LoadFormat find(String name) {
    String plain = unpackedName(name).toLowerCase(Locale.ROOT);
    for (LoadFormat format : List.of(values()).reversed()) {
      if (format.extensions.stream().anyMatch(each -> plain.endsWith("." + each))) {
        return format;
      }
    }
    return null;
  }

  static String unpackedName(String name) {
    return name.replaceFirst("(?i)\\.(gz|zstd?)$", "");
  }

  /// Returns whether the format's files name their own tables.
  public boolean hasTables() {
    return this == SQLITE || isRecording();
  }

  /// Returns whether the format's files hold a robot's messages.
  public boolean isRecording() {
    return this == MCAP || this == ROSBAG;
  }

  /// Returns the format's name.
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}

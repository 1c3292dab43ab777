package dev.varve.cli.load;

import dev.varve.cli.text.Nearest;
import dev.varve.kv.UsageException;
import java.util.Arrays;
import java.util.Locale;

/// What a file of rows looks like.
public enum LoadFormat {
  /// Comma-separated values, or another detected delimiter.
  CSV,
  /// Tab-separated values.
  TSV,
  /// One JSON object per line, or a JSON array of objects.
  JSONL,
  /// One escaped key and value a line, as `dump` writes them.
  KV;

  /// The format of this name.
  ///
  /// @throws UsageException when there is none
  public static LoadFormat named(String name) {
    if (name.equalsIgnoreCase("json")) {
      return JSONL;
    }
    for (LoadFormat format : values()) {
      if (format.text().equals(name.toLowerCase(Locale.ROOT))) {
        return format;
      }
    }
    throw new UsageException(
        "there is no format '"
            + name
            + "'; "
            + Nearest.hint(name, Arrays.stream(values()).map(LoadFormat::text).toList()));
  }

  /// The format that a file's name tells.
  ///
  /// @throws UsageException when it tells none
  public static LoadFormat ofFileName(String name) {
    String plain = name.toLowerCase(Locale.ROOT);
    plain = plain.endsWith(".gz") ? plain.substring(0, plain.length() - 3) : plain;
    for (LoadFormat format : values()) {
      if (plain.endsWith("." + format.text())) {
        return format;
      }
    }
    if (plain.endsWith(".ndjson") || plain.endsWith(".json")) {
      return JSONL;
    }
    throw new UsageException(
        "cannot detect the format of '" + name + "'; use --format csv, tsv, jsonl, parquet or kv");
  }

  /// The name.
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}

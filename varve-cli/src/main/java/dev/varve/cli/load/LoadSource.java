package dev.varve.cli.load;

import dev.varve.cli.input.Inputs;
import dev.varve.cli.input.ReadOptions;
import dev.varve.cli.input.RecordReader;
import dev.varve.kv.UsageException;
import dev.varve.server.sql.FileLoader.Listener;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The records of an [InputFile] that holds text or a sheet.
///
/// @threads one at a time
public final class LoadSource implements AutoCloseable {
  private static final int HEAD_BYTES = 1 << 16;
  private static final Pattern FEATURES =
      Pattern.compile("[^{\\[]{0,8}\\{[^\\[]*\"type\"\\s*:\\s*\"FeatureCollection\"");

  private final InputFile input;
  private final @Nullable String keyColumn;
  private final RowReader rows;
  private final ReadOptions options;
  private final @Nullable RecordReader records;

  /// Reads the start of the input. Closing the source closes the input.
  ///
  /// @param key the column whose value is the key, several columns with commas between, or null for
  ///   the first
  /// @param notes receives what was detected or looks suspicious
  /// @throws UsageException if there is no such column
  public LoadSource(
      InputFile input, @Nullable String key, ReadOptions options, Consumer<String> notes)
      throws IOException {
    this.input = input;
    this.options = options;
    this.keyColumn = key;
    BufferedInputStream in = input.stream();
    Charset encoding = options.encoding();
    if (encoding != null && !encoding.name().startsWith("UTF") && Inputs.looksLikeUtf8(in)) {
      notes.accept("warning: the input looks like UTF-8, but --encoding reads it as " + encoding);
    }
    if (input.format() == LoadFormat.JSONL
        && FEATURES.matcher(new String(Inputs.peek(in, 256), StandardCharsets.UTF_8)).lookingAt()) {
      notes.accept("warning: this looks like GeoJSON; --format geojson loads a row per feature");
    }
    List<String> keys = KeyedRows.split(key);
    this.records =
        switch (input.format()) {
          case CSV -> RecordReader.csv(in, ',', options, keys, notes);
          case TSV -> RecordReader.csv(in, '\t', options, keys, notes);
          case XLSX -> RecordReader.sheet(in, options, keys, notes);
          case JSONL -> RecordReader.json(in, options);
          case GEOJSON -> RecordReader.geoJson(in, options);
          case KV -> null;
          case PARQUET ->
              throw new UsageException("a Parquet file is loaded into a table; give --table NAME");
          case SQLITE, MCAP, ROSBAG ->
              throw new UsageException(input.name() + " holds tables; read it with varve import");
        };
    this.rows = records == null ? new KvRows(in, key, options) : new KeyedRows(records, key, notes);
  }

  /// Opens a file with default options.
  public static LoadSource of(Path file, LoadFormat format, @Nullable String key)
      throws IOException {
    return of(file, format, key, ReadOptions.DEFAULTS, _ -> {});
  }

  /// Opens a file or pipe.
  public static LoadSource of(
      Path file,
      LoadFormat format,
      @Nullable String key,
      ReadOptions options,
      Consumer<String> notes)
      throws IOException {
    String name = String.valueOf(file.getFileName());
    InputFile input = InputFile.open(file, name, InputFile.Choice.of(format), new Listener() {});
    try {
      return new LoadSource(input, key, options, notes);
    } catch (IOException | RuntimeException failure) {
      input.close();
      throw failure;
    }
  }

  /// Reads a stream with default options. `name` is for messages.
  public static LoadSource of(String name, InputStream in, LoadFormat format, @Nullable String key)
      throws IOException {
    InputFile input = InputFile.open(in, name, InputFile.Choice.of(format), new Listener() {});
    return new LoadSource(input, key, ReadOptions.DEFAULTS, _ -> {});
  }

  /// Returns the parsed records, for callers that do not store them under a key.
  ///
  /// @throws UsageException for the kv format
  public RecordReader records() {
    if (records == null) {
      throw new UsageException("the kv format has no columns; use csv, tsv or jsonl");
    }
    return records;
  }

  /// Returns whether [#records] is available.
  public boolean hasColumns() {
    return records != null;
  }

  /// Returns the file's name.
  public String name() {
    return input.name();
  }

  /// Returns the file, or null for a stream.
  @Nullable Path file() {
    return input.file();
  }

  RowReader rows() {
    return rows;
  }

  /// Returns how many bytes of the file were read.
  public long bytesRead() {
    return input.bytesRead();
  }

  /// Returns the size of the file, or -1.
  public long size() {
    return input.size();
  }

  /// Returns text that changes if the file, or the way of reading it, does.
  String identity() throws IOException {
    Path file = input.file();
    if (file == null) {
      return "";
    }
    CRC32C crc = new CRC32C();
    try (InputStream head = Files.newInputStream(file)) {
      crc.update(head.readNBytes(HEAD_BYTES));
    }
    return input.format().text()
        + input.part()
        + " "
        + options.layout()
        + " by "
        + (keyColumn == null ? "the first column" : keyColumn)
        + ", "
        + Files.size(file)
        + " bytes, changed "
        + Files.getLastModifiedTime(file).toInstant()
        + ", head "
        + Long.toHexString(crc.getValue());
  }

  @Override
  public void close() throws IOException {
    input.close();
  }
}

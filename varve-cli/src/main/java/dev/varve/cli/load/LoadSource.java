package dev.varve.cli.load;

import dev.varve.cli.input.Inputs;
import dev.varve.cli.input.ReadOptions;
import dev.varve.cli.input.RecordReader;
import dev.varve.kv.UsageException;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Where rows come from: a file, pipe or stream, optionally gzipped.
///
/// @threads one at a time
public final class LoadSource implements AutoCloseable {
  private static final int HEAD_BYTES = 1 << 16;

  private final String name;
  private final @Nullable Path file;
  private final Counting counting;
  private final BufferedInputStream unpacked;
  private final LoadFormat format;
  private final @Nullable String keyColumn;
  private final RowReader rows;
  private final ReadOptions options;
  private final @Nullable RecordReader records;

  private LoadSource(
      String name,
      @Nullable Path file,
      InputStream in,
      LoadFormat format,
      @Nullable String key,
      ReadOptions options,
      Consumer<String> notes)
      throws IOException {
    this.options = options;
    this.name = name;
    this.file = file;
    this.counting = new Counting(in);
    this.unpacked = Inputs.decompress(counting);
    Charset encoding = options.encoding();
    if (encoding != null && !encoding.name().startsWith("UTF") && Inputs.looksLikeUtf8(unpacked)) {
      notes.accept("warning: the input looks like UTF-8, but --encoding reads it as " + encoding);
    }
    this.format = format;
    this.keyColumn = key;
    this.records =
        switch (format) {
          case CSV -> RecordReader.csv(unpacked, ',', options, KeyedRows.split(key), notes);
          case TSV -> RecordReader.csv(unpacked, '\t', options, KeyedRows.split(key), notes);
          case JSONL -> RecordReader.json(unpacked, options);
          case KV -> null;
        };
    this.rows =
        records == null ? new KvRows(unpacked, key, options) : new KeyedRows(records, key, notes);
  }

  /// A file.
  ///
  /// @param key the column whose value is the key, several columns with commas between, or null for
  ///   the first
  /// @throws UsageException when it has no such column
  public static LoadSource of(Path file, LoadFormat format, @Nullable String key)
      throws IOException {
    return of(file, format, key, ReadOptions.DEFAULTS, _ -> {});
  }

  /// Opens a file or pipe with options; `notes` receives what was detected or looks suspicious.
  public static LoadSource of(
      Path file,
      LoadFormat format,
      @Nullable String key,
      ReadOptions options,
      Consumer<String> notes)
      throws IOException {
    if (Files.isDirectory(file)) {
      throw new UsageException(file + " is a directory; give a file");
    }
    if (!Files.exists(file)) {
      throw new NoSuchFileException(file.toString());
    }
    // A pipe can be read only once, so it is treated as a stream.
    Path real = Files.isRegularFile(file) ? file.toRealPath() : null;
    InputStream in = Inputs.open(file);
    try {
      return new LoadSource(
          String.valueOf(file.getFileName()), real, in, format, key, options, notes);
    } catch (IOException | RuntimeException failure) {
      in.close();
      throw failure;
    }
  }

  /// A stream, which cannot be read a second time.
  ///
  /// @param name its name in messages
  /// @throws UsageException when it has no such column
  public static LoadSource of(String name, InputStream in, LoadFormat format, @Nullable String key)
      throws IOException {
    return of(name, in, format, key, ReadOptions.DEFAULTS, _ -> {});
  }

  /// Opens a stream with options; `notes` receives what was detected or looks suspicious.
  public static LoadSource of(
      String name,
      InputStream in,
      LoadFormat format,
      @Nullable String key,
      ReadOptions options,
      Consumer<String> notes)
      throws IOException {
    return new LoadSource(name, null, in, format, key, options, notes);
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

  /// The file's name.
  public String name() {
    return name;
  }

  /// The file, or null for a stream.
  @Nullable Path file() {
    return file;
  }

  RowReader rows() {
    return rows;
  }

  /** How many bytes of the file were read. */
  public long bytesRead() {
    return counting.count;
  }

  /** How many bytes the file has, or -1. */
  public long size() throws IOException {
    return file == null ? -1 : Files.size(file);
  }

  /**
   * What tells a load of this file from one of another, of itself after a change, or in another
   * way.
   */
  String identity() throws IOException {
    if (file == null) {
      return "";
    }
    CRC32C crc = new CRC32C();
    try (InputStream head = Files.newInputStream(file)) {
      crc.update(head.readNBytes(HEAD_BYTES));
    }
    return format.text()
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
    unpacked.close();
  }

  /** Counts what is read. */
  private static final class Counting extends FilterInputStream {
    private long count;

    Counting(InputStream in) {
      super(in);
    }

    @Override
    public int read() throws IOException {
      int b = super.read();
      count += b < 0 ? 0 : 1;
      return b;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int read = super.read(buffer, offset, length);
      count += Math.max(0, read);
      return read;
    }
  }
}

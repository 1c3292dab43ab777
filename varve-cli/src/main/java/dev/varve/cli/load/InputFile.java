package dev.varve.cli.load;

import dev.varve.cli.console.TemporaryDirectory;
import dev.varve.cli.input.CountingInput;
import dev.varve.cli.input.Expansion;
import dev.varve.cli.input.Inputs;
import dev.varve.cli.input.Signature;
import dev.varve.cli.input.ZipArchive;
import dev.varve.cli.workbook.Workbook;
import dev.varve.kv.UsageException;
import dev.varve.mcap.RecordingFormat;
import dev.varve.server.sql.FileLoader.Listener;
import dev.varve.server.sql.SpillPath;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.zip.ZipEntry;
import org.jspecify.annotations.Nullable;

/// A file or pipe, unpacked as far as needed, and its format. The content decides the format if it
/// has a signature; otherwise the user or the name does.
///
/// @threads one at a time
public final class InputFile implements AutoCloseable {
  /// The name of standard input in messages.
  public static final String STANDARD_INPUT = "standard input";

  private static final int LAYERS_MAX = 3;

  /// The user's choices. A null component is detected or takes its default.
  ///
  /// @param entry the file in a zip archive
  /// @param expandedMax see [Expansion]
  public record Choice(
      @Nullable LoadFormat format,
      @Nullable String entry,
      @Nullable String sheet,
      @Nullable Long expandedMax) {
    /// Specifies only a format, or nothing.
    public static Choice of(@Nullable LoadFormat format) {
      return new Choice(format, null, null, null);
    }
  }

  private final Choice choice;
  private final Listener listener;
  private final @Nullable Path file;
  private final Expansion expansion;
  private final Deque<Closeable> open = new ArrayDeque<>();
  private String name;
  private CountingInput counting;
  private long size;
  private BufferedInputStream stream;

  /// A file with the content of `stream`, if there is one.
  private @Nullable Path content;

  private @Nullable TemporaryDirectory scratch;
  private LoadFormat format = LoadFormat.CSV;
  private boolean isEntry;

  private InputFile(
      InputStream in,
      String name,
      @Nullable Path file,
      long size,
      Choice choice,
      Listener listener) {
    this.choice = choice;
    this.listener = listener;
    this.file = file;
    this.name = name;
    this.size = size;
    CountingInput raw = new CountingInput(in, _ -> {});
    counting = raw;
    stream = Inputs.buffer(raw);
    content = file;
    expansion = new Expansion(() -> Math.max(size, raw.count()), choice.expandedMax());
    open.push(in);
  }

  /// Opens a file or a named pipe, which messages call `name`.
  public static InputFile open(Path path, String name, Choice choice, Listener listener)
      throws IOException {
    requireFile(path);
    // A pipe can be read only once, so it is treated as a stream.
    Path real = Files.isRegularFile(path) ? path.toRealPath() : null;
    long size = real == null ? -1 : Files.size(real);
    return new InputFile(Inputs.open(path), name, real, size, choice, listener).unpack();
  }

  /// Reads from a stream, and closes it in the end.
  public static InputFile open(InputStream in, String name, Choice choice, Listener listener)
      throws IOException {
    return new InputFile(in, name, null, -1, choice, listener).unpack();
  }

  /// Throws unless the path is a file or a pipe.
  public static void requireFile(Path path) throws NoSuchFileException {
    if (Files.isDirectory(path)) {
      throw new UsageException(path + " is a directory; give a file");
    }
    if (!Files.exists(path)) {
      throw new NoSuchFileException(path.toString());
    }
  }

  private InputFile unpack() throws IOException {
    try {
      format = detect();
      if (choice.entry() != null && !isEntry) {
        throw new UsageException("--entry needs a zip archive");
      }
      if (format == LoadFormat.XLSX) {
        convertSheet();
      } else if (choice.sheet() != null) {
        throw new UsageException("--sheet needs an xlsx workbook");
      }
      return this;
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private LoadFormat detect() throws IOException {
    for (int layers = 0; layers <= LAYERS_MAX; layers++) {
      if (Inputs.isCompressed(stream)) {
        // One layer of gzip cannot expand more than about 1,030 times.
        boolean unlimited = layers == 0 && choice.expandedMax() == null && Inputs.isGzip(stream);
        InputStream expanded = Inputs.expand(stream);
        open.push(expanded);
        stream = Inputs.buffer(unlimited ? expanded : expansion.guard(expanded));
        content = null;
        continue;
      }
      Signature signature = Signature.of(stream);
      if (signature != Signature.ZIP) {
        return formatOf(signature);
      }
      ZipArchive zip = new ZipArchive(path(), name);
      open.push(zip);
      if (zip.isWorkbook()) {
        return LoadFormat.XLSX;
      }
      enter(zip);
    }
    throw new UsageException(
        name + " is packed more than " + LAYERS_MAX + " times; unpack it first");
  }

  private void enter(ZipArchive zip) throws IOException {
    ZipEntry entry =
        zip.choose(isEntry ? null : choice.entry(), each -> LoadFormat.find(each) != null);
    if (choice.entry() == null && zip.files().size() > 1) {
      listener.note("reading " + entry.getName() + " from " + name + "; --entry selects another");
    }
    isEntry = true;
    name = entry.getName().substring(entry.getName().lastIndexOf('/') + 1);
    restart(expansion.guard(zip.open(entry)), entry.getSize(), null);
  }

  private void restart(InputStream in, long bytes, @Nullable Path source) {
    open.push(in);
    counting = new CountingInput(in, _ -> {});
    size = bytes;
    stream = Inputs.buffer(counting);
    content = source;
  }

  private LoadFormat formatOf(@Nullable Signature signature) throws IOException {
    LoadFormat named = choice.format() != null ? choice.format() : LoadFormat.find(name);
    if ((named == null || named == LoadFormat.XLSX)
        && !name.equals(STANDARD_INPUT)
        && Inputs.peek(stream, 1).length == 0) {
      throw new UsageException(name + " is empty");
    }
    // A first line of text may look like a signature by chance.
    boolean isText = named != null && named.compareTo(LoadFormat.GEOJSON) <= 0;
    if (signature == null || (isText && !Signature.isBinary(stream))) {
      if (named == LoadFormat.XLSX || (named != null && named.isRecording())) {
        String kind = named == LoadFormat.ROSBAG ? "a ROS bag" : "an " + named.text() + " file";
        throw new UsageException(name + " is not " + kind + "; if it is text, give its --format");
      }
      return named != null ? named : LoadFormat.ofFileName(name);
    }
    return switch (signature) {
      case PARQUET -> LoadFormat.PARQUET;
      case SQLITE ->
          choice.format() != LoadFormat.SQLITE && isBag() ? LoadFormat.ROSBAG : LoadFormat.SQLITE;
      case SQLITE_DUMP, SQLITE_SCRIPT -> LoadFormat.SQLITE;
      case ROS_BAG -> LoadFormat.ROSBAG;
      case MCAP -> LoadFormat.MCAP;
      default -> throw signature.unsupported(name);
    };
  }

  private boolean isBag() throws IOException {
    if (content == null) {
      Path copy = path();
      restart(Files.newInputStream(copy), Files.size(copy), copy);
    }
    return RecordingFormat.of(path()) != null;
  }

  private void convertSheet() throws IOException {
    Path csv = newFile();
    try (ZipArchive zip = new ZipArchive(path(), name);
        Writer out = Files.newBufferedWriter(csv)) {
      new Workbook(
              zip,
              name,
              expansion,
              listener::note,
              rows -> listener.progress("reading", "rows", rows, -1))
          .toCsv(choice.sheet(), out);
    }
    restart(Files.newInputStream(csv), Files.size(csv), csv);
  }

  /// Returns a new, empty file that is deleted with this input. It is encrypted if the input is.
  public Path newFile() throws IOException {
    if (file instanceof SpillPath upload) {
      SpillPath another = upload.createAnother();
      open.addLast(another);
      return another;
    }
    if (scratch == null) {
      scratch = TemporaryDirectory.make("varve-load");
      open.addLast(scratch::close);
    }
    return Files.createTempFile(scratch.path(), "part", "");
  }

  /// Returns the content as a file, for random access. It may consume [#stream()].
  public Path path() throws IOException {
    if (content == null) {
      Path copy = newFile();
      try (OutputStream out = Files.newOutputStream(copy)) {
        new CountingInput(stream, _ -> listener.progress("unpacking", "bytes", bytesRead(), size))
            .transferTo(out);
      }
      content = copy;
    }
    return content;
  }

  /// Returns the content. For a workbook it is a sheet, as CSV.
  public BufferedInputStream stream() {
    return stream;
  }

  /// Returns the format of the content.
  public LoadFormat format() {
    return format;
  }

  /// Returns the name of the file, or of the entry in an archive.
  public String name() {
    return name;
  }

  /// Returns the name without its extensions.
  public String stem() {
    return LoadFormat.unpackedName(name)
        .replaceFirst("(?s)^.*[/\\\\]", "")
        .replaceFirst("\\.\\w+$", "");
  }

  /// Returns the limit on what the input may expand to.
  public Expansion expansion() {
    return expansion;
  }

  /// Returns the file as it was given, or null for a pipe.
  @Nullable Path file() {
    return file;
  }

  /// Returns what selects a part of the file, or the empty string.
  String part() {
    return (isEntry ? " " + name : "") + (choice.sheet() == null ? "" : " " + choice.sheet());
  }

  /// Returns how many of the [#size()] bytes were read.
  public long bytesRead() {
    return counting.count();
  }

  /// Returns the size of the file or entry, or -1 for a pipe.
  public long size() {
    return size;
  }

  @Override
  public void close() throws IOException {
    IOException failure = null;
    while (!open.isEmpty()) {
      try {
        open.pop().close();
      } catch (IOException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}

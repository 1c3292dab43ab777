package dev.varve.parquet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.kv.LimitException;
import dev.varve.kv.UsageException;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.apache.parquet.ParquetReadOptions;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.convert.GroupRecordConverter;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.metadata.BlockMetaData;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.hadoop.metadata.ParquetMetadata;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.InputFile;
import org.apache.parquet.io.LocalInputFile;
import org.apache.parquet.io.RecordReader;
import org.apache.parquet.io.SeekableInputStream;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;

/// Reads the rows of a file, holding one row group in memory.
final class ParquetRows implements AutoCloseable {
  private static final int NESTING_MAX = 100;

  private final Path file;
  private final ParquetFileReader reader;
  private MessageType schema;
  private Iterator<BlockMetaData> groups;
  private @Nullable RecordReader<Group> group;

  private int groupIndex;
  private long leftInGroup;

  ParquetRows(Path file) throws IOException {
    this(file, null);
  }

  /// @param footer that of the unchanged file, with the row groups to read, if it is known
  ParquetRows(Path file, @Nullable ParquetMetadata footer) throws IOException {
    this.file = file;
    ParquetReadOptions options =
        ParquetReadOptions.builder(new PlainParquetConfiguration())
            .withCodecFactory(new PageCodecs())
            .withUseHadoopVectoredIo(false)
            .usePageChecksumVerification()
            .build();
    // An interrupt would close the channel of an ordinary file.
    InputFile input =
        file.getFileSystem().equals(FileSystems.getDefault())
            ? new LocalInputFile(file)
            : new ChannelFile(file);
    if (footer == null) {
      checkMagic(input);
    }
    reader =
        guarded(
            () ->
                footer == null
                    ? ParquetFileReader.open(input, options)
                    : ParquetFileReader.open(input, footer, options, input.newStream()));
    schema = schema();
    groups = reader.getRowGroups().iterator();
  }

  private void checkMagic(InputFile input) throws IOException {
    if (!Files.exists(file)) {
      throw new NoSuchFileException(file.toString());
    }
    if (!Files.isRegularFile(file)) {
      throw new UsageException(
          file + " is not a regular file; load Parquet one file at a time, and not from a pipe");
    }
    if (!Files.isReadable(file)) {
      throw new AccessDeniedException(file.toString());
    }
    try (SeekableInputStream in = input.newStream()) {
      String head = magic(in, 0);
      if (head.equals("PARE")) {
        throw new UsageException(file + " uses Parquet's encryption, which is not supported");
      }
      if (!head.equals("PAR1")) {
        throw new UsageException(file + " is not a Parquet file: it does not start with PAR1");
      }
      if (input.getLength() < 12 || !magic(in, input.getLength() - 4).equals("PAR1")) {
        throw new UsageException(file + " is incomplete: its Parquet footer is missing");
      }
    }
  }

  private static String magic(SeekableInputStream in, long position) throws IOException {
    byte[] bytes = new byte[4];
    in.seek(position);
    return new String(bytes, 0, Math.max(0, in.read(bytes)), ISO_8859_1);
  }

  /// Rejects what would fail or be misread later, before any row is loaded.
  void checkSupported() {
    checkFields(schema(), 0);
    checkGroups(_ -> true);
  }

  /// Rejects a schema that cannot be read.
  void checkSchema() {
    checkFields(schema(), 0);
  }

  /// Rejects row groups in which the chosen top-level fields cannot be read.
  void checkGroups(Predicate<String> chosen) {
    for (BlockMetaData block : reader.getRowGroups()) {
      long bytes = 0;
      for (ColumnChunkMetaData column : block.getColumns()) {
        if (!chosen.test(column.getPath().toArray()[0])) {
          continue;
        }
        bytes += column.getTotalSize();
        if (column.isEncrypted()) {
          throw new UsageException(file + " has encrypted columns, which are not supported");
        }
        if (!PageCodecs.READABLE.contains(column.getCodec())) {
          throw new UsageException(
              "%s uses %s compression; rewrite it with one of %s"
                  .formatted(file, column.getCodec(), PageCodecs.READABLE));
        }
      }
      checkMemory("a row group", bytes);
    }
  }

  private void checkFields(GroupType type, int depth) {
    if (type.getFieldCount() == 0 || depth > NESTING_MAX) {
      throw new UsageException(
          file + " has an empty group of columns, or more than " + NESTING_MAX + " nested ones");
    }
    Set<String> names = new HashSet<>();
    for (Type field : type.getFields()) {
      if (!names.add(field.getName())) {
        throw new UsageException(file + " has two columns named " + field.getName());
      }
      if (!field.isPrimitive()) {
        checkFields(field.asGroupType(), depth + 1);
      }
    }
  }

  static void checkMemory(String what, long bytes) {
    if (bytes > Runtime.getRuntime().maxMemory() / 3) {
      throw new LimitException(
          "%s of %d MiB needs a heap of three times that size; raise -Xmx, or rewrite the file with smaller row groups"
              .formatted(what, bytes >> 20));
    }
  }

  MessageType schema() {
    return reader.getFileMetaData().getSchema();
  }

  Map<String, String> metadata() {
    return reader.getFileMetaData().getKeyValueMetaData();
  }

  ParquetMetadata footer() {
    return reader.getFooter();
  }

  long count() {
    return reader.getRecordCount();
  }

  /// Starts again at the first row, reading only these columns.
  void rewind(List<Type> columns) {
    schema = new MessageType(schema.getName(), columns);
    reader.setRequestedSchema(schema);
    groups = reader.getRowGroups().iterator();
    groupIndex = 0;
    leftInGroup = 0;
  }

  /// Returns the next row, or null at the end.
  @Nullable Group next() throws IOException {
    if (leftInGroup <= 0 || group == null) {
      group = null;
      PageReadStore pages = nextGroup();
      if (pages == null) {
        return null;
      }
      group = guarded(() -> open(pages));
    }
    leftInGroup--;
    return guarded(group::read);
  }

  private @Nullable PageReadStore nextGroup() throws IOException {
    while (groups.hasNext()) {
      BlockMetaData block = groups.next();
      leftInGroup = block.getRowCount();
      int index = groupIndex++;
      if (leftInGroup > 0) {
        return guarded(() -> reader.readRowGroup(index));
      }
    }
    return null;
  }

  /// Fills a vector from each column, in place of [#next]. Returns the number of rows, 0 at the
  /// end.
  int read(List<LateColumn> columns, ColumnVector[] into, int max) throws IOException {
    PageReadStore pages = leftInGroup > 0 ? null : nextGroup();
    if (leftInGroup <= 0) {
      return 0;
    }
    return guarded(
        () -> {
          int count = (int) Math.min(max, leftInGroup);
          for (LateColumn column : columns) {
            if (pages != null) {
              column.open(pages);
            }
            count = Math.min(count, column.available());
          }
          for (int i = 0; i < into.length; i++) {
            columns.get(i).read(into[i], count);
          }
          leftInGroup -= count;
          return count;
        });
  }

  private RecordReader<Group> open(PageReadStore pages) {
    return new ColumnIOFactory(reader.getFileMetaData().getCreatedBy())
        .getColumnIO(schema, schema())
        .getRecordReader(pages, new GroupRecordConverter(schema));
  }

  /// The library reports corrupt input with exceptions of every kind.
  <T> T guarded(Callable<T> action) throws IOException {
    try {
      return action.call();
    } catch (LimitException | SqlException e) {
      throw e;
    } catch (Exception | StackOverflowError e) {
      Throwable cause = e;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      String reason = String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
      throw new IOException(
          file
              + " is corrupt or unreadable: "
              + (cause.getMessage() == null ? cause.getClass().getSimpleName() : reason),
          e);
    }
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }
}

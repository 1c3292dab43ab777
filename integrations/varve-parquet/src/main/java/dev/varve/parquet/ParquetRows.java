package dev.varve.parquet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.kv.LimitException;
import dev.varve.kv.UsageException;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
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
import shaded.parquet.org.apache.thrift.TException;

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
    if (footer == null) {
      checkFile();
    }
    // An interrupt would close the channel of an ordinary file.
    InputFile input =
        file.getFileSystem().equals(FileSystems.getDefault())
            ? new LocalInputFile(file)
            : new ChannelFile(file);
    if (footer == null) {
      checkMagic(input);
    }
    reader =
        guarded(() ->
            ParquetFileReader.open(
                input,
                footer != null ? footer : readFooter(input, options),
                options,
                input.newStream()));
    schema = schema();
    groups = reader.getRowGroups().iterator();
  }

  private static ParquetMetadata readFooter(InputFile input, ParquetReadOptions options)
      throws IOException, TException {
    try (ParquetFileReader plain = ParquetFileReader.open(input, options)) {
      if (!FooterRepair.hasShortChunks(plain.getFileMetaData().getCreatedBy())) {
        return plain.getFooter();
      }
    } catch (FileSystemException e) {
      throw e;
    } catch (IOException | RuntimeException _) {
      // A corrupt footer fails again.
    }
    return FooterRepair.read(input);
  }

  private void checkFile() throws IOException {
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
  }

  private void checkMagic(InputFile input) throws IOException {
    try (SeekableInputStream in = input.newStream()) {
      boolean hasEnd = input.getLength() >= 12 && magic(in, input.getLength() - 4).equals("PAR1");
      // In object storage, the start would cost another request.
      String head = hasEnd && input instanceof ChannelFile ? "PAR1" : magic(in, 0);
      if (head.equals("PARE")) {
        throw new UsageException(file + " uses Parquet's encryption, which is not supported");
      }
      if (!head.equals("PAR1")) {
        throw new UsageException(file + " is not a Parquet file: it does not start with PAR1");
      }
      if (!hasEnd) {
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
    if (schema().getFieldCount() == 0) {
      throw new UsageException(file + " has no columns");
    }
    Set<String> duplicates = duplicates(schema());
    schema().getFields().forEach(field -> checkField(field, duplicates));
    checkGroups(_ -> true);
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

  /// Rejects a field of a schema if it cannot be read.
  ///
  /// @param duplicates those of the group that has the field
  static void checkField(Type field, Set<String> duplicates) {
    checkField(field, duplicates, 0);
  }

  /// Returns the names that several of a group's fields have.
  static Set<String> duplicates(GroupType group) {
    Set<String> seen = new HashSet<>();
    Set<String> repeated = new HashSet<>();
    for (Type field : group.getFields()) {
      if (!seen.add(field.getName())) {
        repeated.add(field.getName());
      }
    }
    return repeated;
  }

  private static void checkField(Type field, Set<String> duplicates, int depth) {
    if (duplicates.contains(field.getName())) {
      throw new UsageException("the file has two columns named " + field.getName());
    } else if (field.isPrimitive()) {
      return;
    } else if (field.asGroupType().getFieldCount() == 0 || depth >= NESTING_MAX) {
      throw new UsageException(
          "the column %s is an empty group, or more than %d are nested"
              .formatted(field.getName(), NESTING_MAX));
    }
    Set<String> inner = duplicates(field.asGroupType());
    field.asGroupType().getFields().forEach(each -> checkField(each, inner, depth + 1));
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
    return guarded(() -> {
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
      // The library drops an encoding that it does not know, and then misses it.
      if (reason.startsWith("Required field 'encoding'")) {
        throw new IOException(
            file
                + " uses an encoding that is not supported, such as ALP, or is corrupt; write it"
                + " again with the default encodings",
            e);
      }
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

package dev.varve.parquet;

import static java.util.Objects.requireNonNull;

import dev.varve.parquet.ColumnWriter.Encoding;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.parquet.conf.ParquetConfiguration;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.api.WriteSupport;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;
import org.apache.parquet.io.OutputFile;
import org.apache.parquet.io.PositionOutputStream;
import org.apache.parquet.io.api.RecordConsumer;
import org.apache.parquet.schema.MessageType;
import org.jspecify.annotations.Nullable;

/// Connects rows of SQL values and an output stream to the library's writer.
final class RowWriter extends WriteSupport<@Nullable Object[]> {
  /// The name of the schema of every export.
  static final String SCHEMA = "varve";

  private static final long ROW_GROUP_BYTES_MAX = 64 << 20;

  private final List<Encoding> columns;
  private final WriteContext context;
  private @Nullable RecordConsumer consumer;

  private RowWriter(List<Encoding> columns, Map<String, String> metadata) {
    this.columns = columns;
    context =
        new WriteContext(
            new MessageType(SCHEMA, columns.stream().map(Encoding::field).toList()), metadata);
  }

  /// Returns a writer whose `close` writes the footer and leaves the stream open.
  static ParquetWriter<@Nullable Object[]> open(
      List<Encoding> columns, Map<String, String> metadata, OutputStream out) throws IOException {
    long groupBytes = Math.min(ROW_GROUP_BYTES_MAX, Runtime.getRuntime().maxMemory() / 16);
    // Each column buffers a page and a dictionary, so a wide table gets smaller ones.
    int pageBytes = Math.clamp(groupBytes / 2 / columns.size(), 4 << 10, 1 << 20);
    return new Builder(new RowWriter(columns, metadata), out)
        .withConf(new PlainParquetConfiguration())
        .withCodecFactory(new PageCodecs())
        .withCompressionCodec(CompressionCodecName.GZIP)
        .withRowGroupSize(groupBytes)
        .withRowGroupRowCountLimit(1 << 18)
        .withPageSize(pageBytes)
        .withDictionaryPageSize(pageBytes)
        .withMinRowCountForPageSizeCheck(1)
        .withMaxRowCountForPageSizeCheck(100)
        .build();
  }

  @Override
  @SuppressWarnings("deprecation") // The method is abstract.
  public WriteContext init(Configuration unused) {
    return context;
  }

  @Override
  public WriteContext init(ParquetConfiguration unused) {
    return context;
  }

  @Override
  public void prepareForWrite(RecordConsumer next) {
    consumer = next;
  }

  @Override
  public void write(@Nullable Object[] row) {
    RecordConsumer out = requireNonNull(consumer);
    out.startMessage();
    for (int i = 0; i < columns.size(); i++) {
      Object value = row[i];
      if (value != null) {
        String name = columns.get(i).field().getName();
        out.startField(name, i);
        columns.get(i).encoder().accept(out, value);
        out.endField(name, i);
      }
    }
    out.endMessage();
  }

  private static final class Builder extends ParquetWriter.Builder<@Nullable Object[], Builder> {
    private final RowWriter rows;

    Builder(RowWriter rows, OutputStream out) {
      super(new Output(out));
      this.rows = rows;
    }

    @Override
    protected Builder self() {
      return this;
    }

    @Override
    @SuppressWarnings("deprecation") // The method is abstract.
    protected WriteSupport<@Nullable Object[]> getWriteSupport(Configuration unused) {
      return rows;
    }

    @Override
    protected WriteSupport<@Nullable Object[]> getWriteSupport(ParquetConfiguration unused) {
      return rows;
    }
  }

  private static final class Output extends PositionOutputStream implements OutputFile {
    private final OutputStream out;
    private long position;

    Output(OutputStream out) {
      this.out = out;
    }

    @Override
    public PositionOutputStream create(long blockSize) {
      return this;
    }

    @Override
    public PositionOutputStream createOrOverwrite(long blockSize) {
      return this;
    }

    @Override
    public boolean supportsBlockSize() {
      return false;
    }

    @Override
    public long defaultBlockSize() {
      return 0;
    }

    @Override
    public long getPos() {
      return position;
    }

    @Override
    public void write(int value) throws IOException {
      out.write(value);
      position++;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
      position += length;
    }
  }
}

package dev.varve.parquet;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.parquet.format.ColumnChunk;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.FileMetaData;
import org.apache.parquet.format.InterningProtocol;
import org.apache.parquet.format.SchemaElement;
import org.apache.parquet.format.TimestampType;
import org.apache.parquet.format.converter.ParquetMetadataConverter;
import org.apache.parquet.hadoop.metadata.ParquetMetadata;
import org.apache.parquet.io.InputFile;
import org.apache.parquet.io.SeekableInputStream;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimestampLogicalTypeAnnotation;
import org.apache.parquet.schema.PrimitiveType;
import org.jspecify.annotations.Nullable;
import shaded.parquet.org.apache.thrift.TException;
import shaded.parquet.org.apache.thrift.protocol.TCompactProtocol;
import shaded.parquet.org.apache.thrift.protocol.TField;
import shaded.parquet.org.apache.thrift.protocol.TStruct;
import shaded.parquet.org.apache.thrift.transport.TIOStreamTransport;

/// Reads a footer that the library rejects as a whole because of one column, or misreads.
final class FooterRepair {
  /// These releases left the header of the dictionary page out of a chunk's size.
  private static final Pattern SHORT_CHUNKS =
      Pattern.compile("parquet-mr(?: version (?:0\\.|1\\.[01]\\.|1\\.2\\.[0-8](?!\\d)).*)?");

  private static final int HEADER_BYTES_MAX = 100;
  private static final int WIDE_TIMESTAMP_BYTES = 12;

  /// The library's schema cannot have a timestamp of 12 bytes, so its field id stands for the type:
  /// this number, plus twice the unit, plus 1 for UTC.
  private static final int WIDE_TIMESTAMP = Integer.MIN_VALUE;

  private static final List<TimeUnit> UNITS =
      List.of(TimeUnit.MILLIS, TimeUnit.MICROS, TimeUnit.NANOS);

  private FooterRepair() {}

  static boolean hasShortChunks(@Nullable String createdBy) {
    return createdBy != null && SHORT_CHUNKS.matcher(createdBy).matches();
  }

  /// Returns the type of a timestamp of 12 bytes, or null for any other field.
  static @Nullable TimestampLogicalTypeAnnotation wideTimestamp(PrimitiveType field) {
    long code = field.getId() == null ? -1 : (long) field.getId().intValue() - WIDE_TIMESTAMP;
    return code >= 0 && code < 2L * UNITS.size() && field.getTypeLength() == WIDE_TIMESTAMP_BYTES
        ? LogicalTypeAnnotation.timestampType(code % 2 == 1, UNITS.get((int) code / 2))
        : null;
  }

  /// @param file ends in Parquet's magic number
  static ParquetMetadata read(InputFile file) throws IOException, TException {
    long end = file.getLength() - 8;
    byte[] bytes = new byte[Integer.BYTES];
    try (SeekableInputStream in = file.newStream()) {
      in.seek(end);
      in.readFully(bytes);
      int length = ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN).getInt();
      if (length < 0 || length > end) {
        throw new IOException("the footer is longer than the file");
      }
      ParquetRows.checkMemory("a footer", length);
      bytes = new byte[length];
      in.seek(end - length);
      in.readFully(bytes);
    }
    TIOStreamTransport transport = new TIOStreamTransport(new ByteArrayInputStream(bytes));
    transport.updateKnownMessageSize(bytes.length);
    FileMetaData footer = new FileMetaData();
    footer.read(new WithoutPageCounts(new TCompactProtocol(transport)));
    repairTypes(footer);
    if (hasShortChunks(footer.created_by)) {
      extendChunks(footer, end - bytes.length);
    }
    return new ParquetMetadataConverter().fromParquetMetadata(footer);
  }

  /// A reader must ignore an annotation that does not fit its column, and then its statistics too.
  private static void repairTypes(FileMetaData footer) throws IOException {
    List<SchemaElement> leaves = footer.schema.stream().filter(SchemaElement::isSetType).toList();
    for (int i = 0; i < leaves.size(); i++) {
      SchemaElement leaf = leaves.get(i);
      if (isAccepted(leaf)) {
        continue;
      }
      if (leaf.isSetLogicalType()
          && leaf.logicalType.isSetTIMESTAMP()
          && leaf.type_length == WIDE_TIMESTAMP_BYTES) {
        TimestampType time = leaf.logicalType.getTIMESTAMP();
        int unit =
            time.unit.isSetMILLIS()
                ? 0
                : time.unit.isSetMICROS() ? 1 : time.unit.isSetNANOS() ? 2 : 3;
        leaf.setField_id(WIDE_TIMESTAMP + 2 * unit + (time.isAdjustedToUTC ? 1 : 0));
      } else if (leaf.isSetPrecision()
          || (leaf.isSetLogicalType() && leaf.logicalType.isSetDECIMAL())) {
        // Its digits without their scale would be plausible and wrong.
        throw new IOException("the decimal " + leaf.name + " has an invalid type");
      }
      leaf.unsetLogicalType();
      leaf.unsetConverted_type();
      int column = i;
      footer.row_groups.forEach(group -> group.columns.get(column).meta_data.unsetStatistics());
    }
  }

  private static boolean isAccepted(SchemaElement leaf) throws IOException {
    List<SchemaElement> schema = List.of(new SchemaElement("one").setNum_children(1), leaf);
    try {
      var _ =
          new ParquetMetadataConverter()
              .fromParquetMetadata(new FileMetaData(1, schema, 0, List.of()));
      return true;
    } catch (RuntimeException _) {
      return false;
    }
  }

  private static void extendChunks(FileMetaData footer, long dataEnd) {
    List<ColumnMetaData> chunks =
        footer.row_groups.stream()
            .flatMap(group -> group.columns.stream())
            .map(ColumnChunk::getMeta_data)
            .toList();
    TreeSet<Long> starts = new TreeSet<>(List.of(dataEnd));
    chunks.forEach(chunk -> starts.add(start(chunk)));
    for (ColumnMetaData chunk : chunks) {
      Long next = starts.higher(start(chunk));
      if (next != null) {
        long size = chunk.total_compressed_size;
        chunk.setTotal_compressed_size(
            Math.clamp(next - start(chunk), size, size + HEADER_BYTES_MAX));
      }
    }
  }

  private static long start(ColumnMetaData chunk) {
    return chunk.dictionary_page_offset > 0
        ? Math.min(chunk.dictionary_page_offset, chunk.data_page_offset)
        : chunk.data_page_offset;
  }

  /// Hides each chunk's `encoding_stats`, in which a newer encoding fails the whole footer.
  private static final class WithoutPageCounts extends InterningProtocol {
    /// The ids of `encoding_stats`, `meta_data`, `columns` and `row_groups`.
    private static final List<Integer> HIDDEN = List.of(13, 3, 1, 4);

    /// The fields that are being read, with the innermost first.
    private final Deque<Integer> path = new ArrayDeque<>();

    WithoutPageCounts(TCompactProtocol protocol) {
      super(protocol);
    }

    @Override
    public TStruct readStructBegin() throws TException {
      path.push(0);
      return super.readStructBegin();
    }

    @Override
    public void readStructEnd() throws TException {
      path.pop();
      super.readStructEnd();
    }

    @Override
    public TField readFieldBegin() throws TException {
      TField field = super.readFieldBegin();
      path.pop();
      path.push((int) field.id);
      return path.size() == HIDDEN.size() && List.copyOf(path).equals(HIDDEN)
          ? new TField(field.name, field.type, Short.MAX_VALUE)
          : field;
    }
  }
}

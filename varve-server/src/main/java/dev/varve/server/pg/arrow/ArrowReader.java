package dev.varve.server.pg.arrow;

import static dev.varve.server.pg.arrow.IpcInput.invalid;
import static dev.varve.server.pg.arrow.IpcInput.require;
import static dev.varve.server.pg.arrow.IpcInput.unsupported;

import com.google.flatbuffers.Table;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.copy.CopyReader;
import dev.varve.sql.copy.CopyRows;
import dev.varve.sql.copy.CopySource;
import dev.varve.sql.load.ExactValues;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.apache.arrow.flatbuf.DictionaryBatch;
import org.apache.arrow.flatbuf.Endianness;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.MessageHeader;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.arrow.flatbuf.Schema;
import org.jspecify.annotations.Nullable;

/// Reads the record batches of `COPY FROM` into vectors. It holds one record batch at a time, and
/// the dictionaries.
///
/// @threads the statement's
public final class ArrowReader implements CopyRows {
  /// The size of the vectors, and that of the objects in them, at which a batch ends.
  private static final int BATCH_BYTES = 256 << 10;

  private final CopySource source;
  private final StatementContext context;
  private final IpcInput input;
  private final int rowsMax;
  private final List<InputField> fields = new ArrayList<>();
  private final List<InputField> allFields = new ArrayList<>();
  private final Map<Long, List<@Nullable Object>> dictionaries = new HashMap<>();
  private final Map<Long, Long> dictionaryBytes = new HashMap<>();
  private final LongConsumer memory = this::spend;

  /// For each column, the position of its field and its converter.
  private int[] positions = {};

  private final List<ColumnLoader> loaders = new ArrayList<>();

  /// The binary fields that fill a `bytea` column.
  private final BitSet binary = new BitSet();

  /// The columns whose values are converted as objects.
  private int[] boxed = {};

  private final List<InputArray> arrays = new ArrayList<>();
  private final ColumnVector[] vectors;
  private long[] lines = {};
  private long rowsBefore;
  private int rows;
  private int at;
  private int returned;
  private long objectBytes;
  private boolean started;
  private boolean ended;

  /// Creates a reader whose batches have up to `rowsMax` rows.
  public ArrowReader(CopySource source, StatementContext context, int rowsMax) {
    this.source = source;
    this.context = context;
    input = new IpcInput(source, context);
    vectors = new ColumnVector[source.columns().size()];
    this.rowsMax = Math.clamp(BATCH_BYTES / (Long.BYTES * (vectors.length + 1)), 1, rowsMax);
  }

  @Override
  public CopyReader.@Nullable Rows next() {
    context.checkCancelled();
    dropObjects();
    try {
      while (at == rows && !ended) {
        readMessage();
      }
      return ended ? null : convert();
    } catch (IndexOutOfBoundsException | IllegalArgumentException | NegativeArraySizeException _) {
      // FlatBuffers has no verifier for Java, but every access is checked.
      throw invalid("an offset, a code or a name is invalid");
    }
  }

  /// A large value must not stay reachable while the next one arrives.
  private void dropObjects() {
    for (int column : boxed) {
      for (int row = 0; row < returned; row++) {
        vectors[column].set(row, null);
      }
    }
  }

  private void readMessage() {
    arrays.clear();
    Message message = input.next();
    if (message == null) {
      require(started, "there is no schema");
      ended = true;
    } else if (!started) {
      readSchema(header(message, MessageHeader.Schema, new Schema()));
      started = true;
    } else if (message.headerType() == MessageHeader.DictionaryBatch) {
      readDictionary(header(message, MessageHeader.DictionaryBatch, new DictionaryBatch()));
    } else {
      BatchBody body =
          new BatchBody(
              input, header(message, MessageHeader.RecordBatch, new RecordBatch()), dictionaries);
      rowsBefore += rows;
      rows = body.rows();
      at = 0;
      for (InputField field : fields) {
        arrays.add(body.array(field, field.codes, binary.get(arrays.size())));
        require(arrays.getLast().length() == rows, "the columns differ in length");
      }
    }
  }

  private static <T extends Table> T header(Message message, byte kind, T table) {
    if (message.headerType() != kind || message.header(table) == null) {
      throw invalid("expected a " + MessageHeader.name(kind) + " message");
    }
    return table;
  }

  private void readSchema(Schema schema) {
    if (schema.endianness() != Endianness.Little) {
      throw unsupported("big-endian Arrow data");
    }
    require(
        schema.fieldsLength() == vectors.length,
        "expected " + vectors.length + " columns, found " + schema.fieldsLength());
    for (int i = 0; i < vectors.length; i++) {
      fields.add(new InputField(schema.fields(i), 0, allFields));
    }
    ExactValues exact = new ExactValues(context.zone(), source.rounds());
    allFields.forEach(field -> field.exact = exact);
    positions =
        match(
            source.columns().stream().map(Column::name).toList(),
            fields.stream().map(field -> field.name).toList());
    for (int i = 0; i < vectors.length; i++) {
      loaders.add(new ColumnLoader(fields.get(positions[i]), source.columns().get(i), exact));
      binary.set(
          positions[i],
          fields.get(positions[i]).type.kind() == SqlType.Kind.BYTES
              && source.columns().get(i).type().kind() == SqlType.Kind.BYTES);
    }
    boxed = IntStream.range(0, vectors.length).filter(i -> !loaders.get(i).isUnboxed()).toArray();
  }

  /// Matches by name if every column is named, and else by position unless a name contradicts that.
  private static int[] match(List<String> columns, List<String> names) {
    if (names.containsAll(columns)) {
      return columns.stream().mapToInt(names::indexOf).toArray();
    }
    for (int i = 0; i < names.size(); i++) {
      if (!columns.get(i).equals(names.get(i)) && columns.contains(names.get(i))) {
        throw invalid(
            "the field %s is at the position of column %s"
                .formatted(Names.quote(names.get(i)), Names.quote(columns.get(i))));
      }
    }
    return IntStream.range(0, names.size()).toArray();
  }

  private void readDictionary(DictionaryBatch batch) {
    long id = batch.id();
    InputField field =
        allFields.stream()
            .filter(each -> each.codes != null && each.codes.id() == id)
            .reduce((_, _) -> {
              throw unsupported("Arrow fields that share a dictionary");
            })
            .orElseThrow(() -> invalid("a dictionary belongs to no field"));
    if (!batch.isDelta() && dictionaries.remove(id) != null) {
      context.charge(-dictionaryBytes.getOrDefault(id, 0L));
      dictionaryBytes.remove(id);
    }
    InputArray array = new BatchBody(input, batch.data(), dictionaries).array(field, null, false);
    List<@Nullable Object> entries = dictionaries.computeIfAbsent(id, _ -> new ArrayList<>());
    for (int i = 0; i < array.length(); i++) {
      objectBytes = 0;
      Object entry = array.get(i, memory);
      context.charge(Values.memoryBytes(entry) + Long.BYTES);
      dictionaryBytes.merge(id, Values.memoryBytes(entry) + Long.BYTES, Long::sum);
      entries.add(entry);
    }
  }

  private void spend(long bytes) {
    objectBytes += bytes;
    context.chargeScratch(objectBytes);
  }

  /// Objects are converted a row at a time, so that a batch of large ones can end early.
  private CopyReader.Rows convert() {
    int limit = Math.min(rowsMax, rows - at);
    prepareVectors(limit);
    int count = 0;
    int column = 0;
    try {
      for (objectBytes = 0; count < limit && objectBytes < BATCH_BYTES; count++) {
        lines[count] = rowsBefore + at + count + 1;
        for (int each : boxed) {
          column = each;
          vectors[each].set(
              count, loaders.get(each).value(arrays.get(positions[each]), at + count, memory));
        }
      }
      for (column = 0; column < vectors.length; column++) {
        if (loaders.get(column).isUnboxed()) {
          loaders.get(column).copy(arrays.get(positions[column]), at, count, vectors[column]);
        }
      }
    } catch (SqlException e) {
      throw source.located(e, rowsBefore + loaders.get(column).row + 1, column);
    }
    at += count;
    returned = count;
    if (at == rows) {
      arrays.clear();
    }
    return new CopyReader.Rows(vectors, lines, count);
  }

  private void prepareVectors(int capacity) {
    if (capacity > lines.length) {
      context.charge((Long.BYTES + 1L) * (vectors.length + 1) * (capacity - lines.length));
      lines = new long[capacity];
      List<SqlType> types = source.types();
      Arrays.setAll(vectors, i -> new ColumnVector(types.get(i), capacity));
    }
    for (ColumnVector vector : vectors) {
      vector.clear();
    }
  }

  @Override
  public void close() {
    input.dropSpooled();
  }
}

package dev.varve.parquet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.load.ExactValues;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.Zone;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.parquet.column.ParquetProperties.WriterVersion;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.hadoop.ParquetFileWriter;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.io.LocalOutputFile;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.apache.parquet.schema.Type;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Decoding pages into vectors gives the same results as assembling records, which a query does if
/// it reads the column `raw`.
class VectorColumnTest {
  private static final MessageType SCHEMA =
      MessageTypeParser.parseMessageType(
          """
          message m {
            required int32 id; optional boolean yes; optional int32 tiny (INTEGER(8, true));
            optional int32 unsigned (INTEGER(32, false)); required int64 big; optional float f;
            optional double d; optional int32 price (DECIMAL(9, 2));
            optional int64 total (DECIMAL(18, 4)); optional int32 day (DATE);
            optional int32 clock (TIME(MILLIS, false));
            optional int64 millis (TIMESTAMP(MILLIS, true));
            optional int64 micros (TIMESTAMP(MICROS, false));
            optional int64 nanos (TIMESTAMP(NANOS, false)); optional binary note (STRING);
            required binary kind (ENUM); optional fixed_len_byte_array(5) fixed (DECIMAL(11, 3));
            optional binary raw;
          }
          """);
  private static final List<Type> FIELDS = SCHEMA.getFields().subList(0, 17);
  private static final String COLUMNS =
      FIELDS.stream().map(field -> '"' + field.getName() + '"').collect(Collectors.joining(", "));

  @TempDir Path directory;
  private final Tables tables = new Tables();
  private Path file;

  @BeforeEach
  void name() {
    file = directory.resolve("t.parquet");
  }

  @AfterEach
  void close() {
    tables.close();
  }

  private void write(
      MessageType schema,
      int rows,
      IntFunction<Group> source,
      UnaryOperator<ExampleParquetWriter.Builder> options)
      throws IOException {
    ExampleParquetWriter.Builder builder =
        ExampleParquetWriter.builder(new LocalOutputFile(file))
            .withConf(new PlainParquetConfiguration())
            .withWriteMode(ParquetFileWriter.Mode.OVERWRITE)
            .withType(schema);
    try (ParquetWriter<Group> writer = options.apply(builder).build()) {
      for (int row = 0; row < rows; row++) {
        writer.write(source.apply(row));
      }
    }
  }

  /// Early rows repeat their values and later ones do not, so that a dictionary overflows. Nulls
  /// are absent, scattered, and then fill whole pages.
  private static Group row(Random random, int id) {
    Group row = new SimpleGroup(SCHEMA);
    for (Type field : FIELDS) {
      int stretch = id / 300 % 4;
      if (field.isRepetition(Type.Repetition.OPTIONAL)
          && (stretch == 3 || (stretch > 0 && random.nextInt(4) == 0))) {
        continue;
      }
      long n = id % 1500 < 600 ? random.nextInt(5) - 2 : random.nextLong() >> random.nextInt(64);
      boolean extreme = random.nextInt(60) == 0;
      long end = n < 0 ? -1 : 1;
      String name = field.getName();
      switch (name) {
        case "id" -> row.add(name, id);
        case "yes" -> row.add(name, n > 0);
        case "tiny" -> row.add(name, (int) (byte) n);
        case "unsigned" -> row.add(name, (int) n);
        case "big" -> row.add(name, extreme ? Long.MIN_VALUE : n);
        case "f" -> row.add(name, extreme ? Float.NaN : Float.intBitsToFloat((int) n));
        case "d" -> row.add(name, extreme ? -0.0 : Double.longBitsToDouble(n));
        case "price" -> row.add(name, (int) (n % 1_000_000_000));
        case "total" -> row.add(name, n % 1_000_000_000_000_000_000L);
        case "day" -> row.add(name, (int) (extreme ? end * Integer.MAX_VALUE : n % 2_000_000));
        case "clock" -> row.add(name, Math.floorMod(n, 86_400_000));
        case "millis" -> row.add(name, extreme ? end * Long.MAX_VALUE : n % 100_000_000_000_000L);
        case "micros" -> row.add(name, n % 100_000_000_000_000_000L);
        case "nanos" -> row.add(name, id % 2 == 0 ? n : n - n % 1000);
        case "fixed" ->
            row.add(
                name,
                Binary.fromConstantByteArray(
                    ByteBuffer.allocate(8).putLong(n % 100_000_000_000L).array(), 3, 5));
        case "note" -> row.add(name, n == 0 ? "" : (extreme ? "é😀" : "note ") + n);
        default -> row.add(name, "k" + n % 3);
      }
    }
    return row;
  }

  private String from() {
    return " FROM read_parquet('" + file + "', round = 'times')";
  }

  private List<String> byVectors(String columns) {
    return tables.sql("SELECT " + columns + ", NULL" + from());
  }

  private List<String> byRecords(String columns) {
    return tables.sql("SELECT " + columns + ", raw" + from());
  }

  @ParameterizedTest
  @CsvSource({
    "PARQUET_1_0, 0, false",
    "PARQUET_1_0, 500, false",
    "PARQUET_1_0, 1000000, true",
    "PARQUET_2_0, 0, false",
    "PARQUET_2_0, 500, true"
  })
  @Tag("slow")
  void types_nulls_and_encodings(WriterVersion version, int dictionaryBytes, boolean split)
      throws IOException {
    Random random = new Random(dictionaryBytes);
    write(
        SCHEMA,
        2100,
        id -> row(random, id),
        builder ->
            builder
                .withWriterVersion(version)
                .withDictionaryEncoding(dictionaryBytes > 0)
                .withDictionaryPageSize(Math.max(1, dictionaryBytes))
                .withByteStreamSplitEncoding(split)
                .withPageSize(split ? 1 << 20 : 700)
                .withRowGroupRowCountLimit(1500));
    assertEquals(byRecords(COLUMNS), byVectors(COLUMNS));
    for (String rest :
        List.of(
            " WHERE id % 700 = 699",
            " WHERE id + 0 BETWEEN 1290 AND 1510",
            " WHERE id > 1900 AND yes AND note < 'note 3'",
            " WHERE fixed > 5 ORDER BY big, id LIMIT 7")) {
      assertEquals(
          tables.sql("SELECT " + COLUMNS + ", raw" + from() + rest),
          tables.sql("SELECT " + COLUMNS + ", NULL" + from() + rest),
          rest);
    }
    String groups = "SELECT count(DISTINCT d), count(DISTINCT f), count(DISTINCT note), count(%s)";
    assertEquals(
        tables.sql(groups.formatted("raw") + from() + " WHERE note LIKE '%e -%1'"),
        tables.sql(groups.formatted("NULL") + from() + " WHERE note LIKE '%e -%1'"));
    assertEquals(
        byRecords(COLUMNS),
        tables.sql(
            "CREATE TABLE t WITH (engine = columnar) AS SELECT " + COLUMNS + from(),
            "SELECT *, NULL FROM t"));
  }

  @Test
  void every_compared_field_is_decoded_into_vectors() {
    for (Type field : FIELDS) {
      SqlType type = ColumnReader.type(field, null);
      assertNotNull(
          VectorColumn.of(
              field, type, ColumnReader.checked(field, "c", type, new ExactValues(Zone.UTC, true))),
          field::toString);
    }
  }

  private String outcome(String column) {
    try {
      return tables.sql("SELECT v, " + column + from()).toString();
    } catch (SqlException e) {
      return e.state().code() + " " + e.reason();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "int32, 'INTEGER(16, true)', 40000",
    "int32, 'DECIMAL(3, 1)', 1000",
    "int32, DATE, -2147483648",
    "int32, 'TIME(MILLIS, false)', 86400001",
    "int64, 'DECIMAL(18, 0)', 9223372036854775807",
    "int64, 'TIMESTAMP(MILLIS, true)', 92233720368547758",
    "int64, 'TIMESTAMP(MICROS, false)', -9223372036854775808",
    "binary, STRING, 255",
    "binary, STRING, 0"
  })
  void a_value_outside_its_type_has_the_same_outcome(String physical, String logical, long value)
      throws IOException {
    MessageType schema =
        MessageTypeParser.parseMessageType(
            "message m { required %s v (%s); optional binary raw; }".formatted(physical, logical));
    Group row = new SimpleGroup(schema);
    switch (physical) {
      case "int32" -> row.add(0, (int) value);
      case "int64" -> row.add(0, value);
      default -> row.add(0, Binary.fromConstantByteArray(new byte[] {'a', (byte) value}));
    }
    write(schema, 3, _ -> row, builder -> builder);
    assertEquals(outcome("raw"), outcome("NULL"));
  }

  @Test
  void long_texts_that_share_their_start_are_read_in_small_batches() throws IOException {
    MessageType schema =
        MessageTypeParser.parseMessageType("message m { required binary v (STRING); }");
    Group row = new SimpleGroup(schema);
    row.add(0, Binary.fromConstantByteArray("x".repeat(100_000).getBytes(UTF_8)));
    write(
        schema,
        100,
        _ -> row,
        builder ->
            builder.withWriterVersion(WriterVersion.PARQUET_2_0).withDictionaryEncoding(false));
    Type field = schema.getType(0);
    VectorColumn column =
        VectorColumn.of(
            field,
            SqlType.TEXT,
            ColumnReader.checked(field, "v", SqlType.TEXT, new ExactValues(Zone.UTC, true)));
    try (ParquetRows rows = new ParquetRows(file)) {
      ColumnVector into = new ColumnVector(SqlType.TEXT, 100);
      int count = rows.read(List.of(new LateColumn(column)), new ColumnVector[] {into}, 100);
      assertTrue(count > 0 && count < 20, count + " rows");
    }
    assertEquals(List.of("10000000"), tables.sql("SELECT sum(length(v))" + from()));
  }

  @ParameterizedTest
  @CsvSource({"PARQUET_1_0", "PARQUET_2_0"})
  @Tag("slow")
  void a_damaged_page_gives_rows_or_an_error(WriterVersion version) throws IOException {
    Random random = new Random(Long.getLong("seed", 1));
    write(
        SCHEMA,
        60,
        id -> row(random, 11 * id + 200),
        builder ->
            builder
                .withWriterVersion(version)
                .withPageWriteChecksumEnabled(false)
                .withDictionaryPageSize(100));
    damage(random, COLUMNS);
  }

  @Test
  void a_damaged_snappy_page_gives_rows_or_an_error() throws IOException, SQLException {
    try (Connection duckdb = DriverManager.getConnection("jdbc:duckdb:");
        Statement statement = duckdb.createStatement()) {
      statement.execute(
          "COPY (SELECT i, nullif(i % 7, 3) n, repeat('ab', i % 40) || i s, NULL::BLOB raw"
              + " FROM range(300) r(i)) TO '"
              + file
              + "' (COMPRESSION snappy)");
    }
    assertEquals(byRecords("i, n, s"), byVectors("i, n, s"));
    damage(new Random(Long.getLong("seed", 1)), "i, n, s");
  }

  private void damage(Random random, String columns) throws IOException {
    byte[] whole = Files.readAllBytes(file);
    int footer = ByteBuffer.wrap(whole).order(ByteOrder.LITTLE_ENDIAN).getInt(whole.length - 8);
    int failures = 0;
    for (int round = Integer.getInteger("rounds", 60); round > 0; round--) {
      byte[] bytes = whole.clone();
      for (int i = random.nextInt(1, 4); i > 0; i--) {
        bytes[random.nextInt(4, whole.length - 8 - footer)] =
            (byte) (random.nextBoolean() ? random.nextInt(256) : random.nextInt(-1, 2));
      }
      Files.write(file, bytes);
      try {
        tables.sql("SELECT " + columns + from());
      } catch (SqlException e) {
        failures++;
        assertTrue(e.state().code().matches("58030|22..."), e::toString);
        assertTrue((e.reason() + e.context()).contains("t.parquet"), e::toString);
      }
    }
    assertTrue(failures > 0);
  }
}

package dev.varve.sql.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Loads random and corrupt inputs, which arrive in pieces of random sizes.
class CopyFuzzTest {
  private static final int[] CHARACTERS = "ab1N.,\"\\\t\n\r é€😀".codePoints().toArray();
  private static final byte[] NOISE = {0, 1, -1, -61, 127, '\t', '\n', '\r', '"', ',', '\\', '.'};

  private final Random random = new Random(1);
  private final Store store = Varve.inMemory();
  private final Database database = Database.on(store);
  private final Session session = database.session();

  @BeforeEach
  void createTable() {
    session.execute("CREATE TABLE t (n integer, a text, b text)").close();
  }

  @AfterEach
  void close() {
    session.close();
    database.close();
    store.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"text", "csv", "binary"})
  @Tag("slow")
  void random_rows_are_loaded_unchanged(String format) throws IOException {
    for (int round = 0; round < 40; round++) {
      // The first input is large enough for several threads.
      List<List<Object>> rows = rows(round == 0 ? 40_000 : random.nextInt(20));
      assertEquals(rows, load(format, inPieces(encode(format, rows), round == 0 ? 100_000 : 9)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"text", "csv", "binary"})
  @Tag("slow")
  void corrupt_input_has_one_outcome_however_it_arrives(String format) throws IOException {
    int rejected = 0;
    for (int round = 0; round < 200; round++) {
      byte[] data = encode(format, rows(1 + random.nextInt(4)));
      for (int edits = 1 + random.nextInt(2); edits > 0; edits--) {
        data[random.nextInt(data.length)] = NOISE[random.nextInt(NOISE.length)];
      }
      data = random.nextInt(5) == 0 ? Arrays.copyOf(data, random.nextInt(data.length)) : data;
      Object whole = load(format, new ByteArrayInputStream(data));
      assertEquals(whole, load(format, inPieces(data, 3)), Arrays.toString(data));
      rejected += whole instanceof String ? 1 : 0;
    }
    assertTrue(rejected > 50 && rejected < 200, "rejected " + rejected);
  }

  @Test
  void the_first_bad_line_of_a_large_input_is_reported() {
    String good = "1\tsome text\tmore text\n";
    byte[] data = (good.repeat(70_000) + "x\t\t\n" + good.repeat(5000) + "2\n").getBytes(UTF_8);
    String error = (String) load("text", new ByteArrayInputStream(data));
    assertTrue(error.startsWith("22P02") && error.contains("line 70001"), error);
  }

  @Test
  @Tag("slow")
  void a_failing_stream_loads_nothing() {
    InputStream broken =
        new FilterInputStream(new ByteArrayInputStream("1\t\t\n".repeat(10_000).getBytes(UTF_8))) {
          @Override
          public int read(byte[] into, int offset, int length) throws IOException {
            if (available() == 0) {
              throw new IOException("the device is gone");
            }
            return super.read(into, offset, length);
          }
        };
    assertEquals(
        "58030",
        assertThrows(SqlException.class, () -> session.copyFrom("COPY t FROM STDIN", broken))
            .code());
    assertEquals(List.of(), contents());
  }

  /// Returns the loaded rows or the error, and leaves the table empty.
  private Object load(String format, InputStream data) {
    try {
      long count = session.copyFrom("COPY t FROM STDIN (FORMAT " + format + ")", data);
      List<List<Object>> rows = contents();
      assertEquals(rows.size(), count);
      session.execute("TRUNCATE t").close();
      return rows;
    } catch (SqlException e) {
      assertTrue(e.code().startsWith("22"), e::toString);
      assertEquals(List.of(), contents());
      return e.code() + " " + e.reason();
    }
  }

  private List<List<Object>> contents() {
    List<List<Object>> rows = new ArrayList<>();
    try (SqlResult result = session.execute("SELECT n::bigint, a, b FROM t ORDER BY 1, 2, 3")) {
      for (Object[] row = result.next(); row != null; row = result.next()) {
        rows.add(Arrays.asList(row.clone()));
      }
    }
    return rows;
  }

  private List<List<Object>> rows(int count) {
    List<List<Object>> rows = new ArrayList<>();
    for (long n = 0; n < count; n++) {
      rows.add(Arrays.asList(n, text(), text()));
    }
    return rows;
  }

  private String text() {
    int[] points =
        random.ints(random.nextInt(12), 0, CHARACTERS.length).map(i -> CHARACTERS[i]).toArray();
    return random.nextInt(8) == 0 ? null : new String(points, 0, points.length);
  }

  private byte[] encode(String format, List<List<Object>> rows) throws IOException {
    if (format.equals("binary")) {
      return binary(rows);
    }
    boolean csv = format.equals("csv");
    String end = List.of("\n", "\r\n", "\r").get(random.nextInt(3));
    return rows.stream()
        .map(row -> row.stream().map(v -> field(v, csv)).collect(joining(csv ? "," : "\t")) + end)
        .collect(joining())
        .getBytes(UTF_8);
  }

  private static String field(Object value, boolean csv) {
    if (value == null) {
      return csv ? "" : "\\N";
    }
    String text = value.toString();
    if (csv) {
      return text.matches("[^,\"\r\n]+") ? text : '"' + text.replace("\"", "\"\"") + '"';
    }
    return text.replace("\\", "\\\\")
        .replace("\t", "\\t")
        .replace("\n", "\\012")
        .replace("\r", "\\x0d");
  }

  private static byte[] binary(List<List<Object>> rows) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.write(CopyOptions.SIGNATURE);
    out.writeLong(0);
    for (List<Object> row : rows) {
      out.writeShort(row.size());
      out.writeInt(Integer.BYTES);
      out.writeInt(((Long) row.getFirst()).intValue());
      for (Object value : row.subList(1, row.size())) {
        byte[] text = value == null ? new byte[0] : value.toString().getBytes(UTF_8);
        out.writeInt(value == null ? -1 : text.length);
        out.write(text);
      }
    }
    out.writeShort(-1);
    return bytes.toByteArray();
  }

  private InputStream inPieces(byte[] data, int bytesMax) {
    return new ByteArrayInputStream(data) {
      @Override
      public synchronized int read(byte[] into, int offset, int length) {
        return super.read(into, offset, Math.min(length, 1 + random.nextInt(bytesMax)));
      }

      @Override
      public synchronized int available() {
        return random.nextBoolean() ? 0 : super.available();
      }
    };
  }
}

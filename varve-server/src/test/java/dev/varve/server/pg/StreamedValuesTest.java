package dev.varve.server.pg;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.StoreOptions;
import dev.varve.server.TestServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/// Sends and reads values that exceed both the memory budget and the free client buffers.
@Timeout(180)
@Tag("slow")
final class StreamedValuesTest {
  private static final int BYTES = 12 << 20;
  private static final byte[] FRAME = new byte[BYTES];

  static {
    new Random(1).nextBytes(FRAME);
  }

  @TempDir private Path directory;
  private TestServer server;

  @BeforeEach
  void start() throws SQLException {
    server =
        new TestServer(
            Varve.builder(directory)
                .options(StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(12)))
                .open(),
            "pg-port=0",
            "max-request=13MiB",
            "max-client-buffer=13MiB",
            "max-total-buffer=13MiB");
    try (Connection pg = Jdbc.connect(server)) {
      Jdbc.run(pg, "CREATE TABLE t (id int, image bytea, note text NOT NULL)");
    }
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"binary", "arrow"})
  void a_parameter_returns_as_text_and_through_copy(String format) throws Exception {
    try (Connection pg = Jdbc.connect(server);
        PreparedStatement insert =
            pg.prepareStatement("INSERT INTO t VALUES (1, NULL, ''), (2, ?, ?), (3, '', '')")) {
      insert.setBytes(1, FRAME);
      insert.setString(2, "n".repeat(50_000));
      insert.execute();
      CopyManager copies = pg.unwrap(PGConnection.class).getCopyAPI();
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      copies.copyOut("COPY t TO STDOUT (FORMAT " + format + ")", out);
      String load = "COPY t FROM STDIN (FORMAT " + format + ")";
      assertEquals(
          "22P04",
          assertThrows(
                  SQLException.class,
                  () ->
                      copies.copyIn(
                          load, new ByteArrayInputStream(out.toByteArray(), 0, BYTES / 2)))
              .getSQLState());
      for (int messageBytes : new int[] {50_001, out.size()}) {
        assertEquals(
            3, copies.copyIn(load, new ByteArrayInputStream(out.toByteArray()), messageBytes));
      }
      assertEquals(
          "9,6,150000", Jdbc.run(pg, "SELECT count(*), count(image), sum(length(note)) FROM t"));
      try (ResultSet rows = pg.createStatement().executeQuery("SELECT image FROM t WHERE id = 2")) {
        for (int i = 0; i < 3; i++) {
          assertTrue(rows.next());
          assertArrayEquals(FRAME, rows.getBytes(1));
        }
      }
      assertEquals("53200", Jdbc.state(pg, "SELECT reverse(image) FROM t"));
    }
  }

  @Test
  void errors_within_a_long_message_keep_the_connection_in_step() throws IOException {
    String value = new String(FRAME, 0, 2 << 20, ISO_8859_1);
    try (WireClient client = new WireClient(server)) {
      assertEquals("1", client.parse("s", "INSERT INTO t VALUES ($1, $2, $3)").sync());
      assertEquals("26000", client.bind("", "none", true, "abcd", value, "").sync());
      assertEquals("22021", client.bind("", "s", true, "abcd", value, "\377").sync());
      assertEquals(
          "2 23502", client.bind("", "s", true, "abcd", value, "NULL").execute("", 0).sync());
      Random random = new Random(2);
      for (int round = 0; round < 20; round++) {
        int claimed = random.nextBoolean() ? random.nextInt() : (2 << 20) + random.nextInt(-9, 9);
        assertEquals(
            "08P01",
            client
                .send(
                    'B',
                    "p".repeat(round % 2 * 20_000),
                    "s",
                    (short) 1,
                    (short) 1,
                    (short) 3,
                    -1,
                    claimed,
                    value.getBytes(ISO_8859_1))
                .sync());
      }
      assertEquals(
          "2 INSERT 0 1", client.bind("", "s", true, "abcd", value, "").execute("", 0).sync());
      for (String portal : List.of("", "named")) {
        assertEquals(
            "1 2 [\1] SELECT 1",
            client
                .parse("", "SELECT image = $1 FROM t")
                .bind(portal, "", true, value)
                .execute(portal, 0)
                .sync());
      }
    }
  }
}

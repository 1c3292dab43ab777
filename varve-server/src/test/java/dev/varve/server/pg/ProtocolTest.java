package dev.varve.server.pg;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestServer;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.copy.BinaryFormat;
import dev.varve.sql.copy.CopyOptions;
import dev.varve.sql.copy.PlainText;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import dev.varve.sql.wire.MessageReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Sends messages that drivers do not, and fuzzes the parsers.
@Timeout(900)
final class ProtocolTest {
  private static final byte[] STARTUP = untyped(3 << 16, "user", "default", "");
  private static final byte[] SYNC = message('S');
  private static final byte[] EXECUTE = message('E', "", 0);
  private static final short NONE = 0;
  private static final short ONE = 1;

  @AutoClose
  private final TestServer server =
      new TestServer("pg-port=0", "max-request=64KiB", "max-client-buffer=1MiB");

  private static byte[] untyped(Object... fields) {
    ByteBuffer out = ByteBuffer.allocate(1 << 17).putInt(0);
    for (Object field : fields) {
      switch (field) {
        case String text -> out.put((text + "\0").getBytes(UTF_8));
        case Integer number -> out.putInt(number);
        case Short number -> out.putShort(number);
        default -> out.put((byte[]) field);
      }
    }
    return Arrays.copyOf(out.putInt(0, out.position()).array(), out.position());
  }

  private static byte[] message(char type, Object... fields) {
    return join(new byte[] {(byte) type}, untyped(fields));
  }

  private static byte[] join(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Stream.of(parts).forEach(all::writeBytes);
    return all.toByteArray();
  }

  private static byte[] prepare(String sql) {
    return join(message('P', "", sql, NONE), message('B', "", "", NONE, NONE, NONE));
  }

  /// Sends everything, and returns the type of each reply after the login, with errors' SQLSTATEs
  /// and the transaction status.
  private String exchange(byte[]... messages) throws IOException {
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), server.server.pgPort().orElseThrow())) {
      socket.setSoTimeout(90_000);
      socket.getOutputStream().write(join(messages));
      socket.shutdownOutput();
      ByteBuffer in = ByteBuffer.wrap(socket.getInputStream().readAllBytes());
      StringJoiner replies = new StringJoiner(" ");
      while (in.hasRemaining()) {
        char type = (char) in.get();
        // The refusal of TLS is a lone N, and a notice has a length.
        boolean lone = type == 'N' && (!in.hasRemaining() || in.get(in.position()) != 0);
        byte[] body = new byte[lone ? 0 : in.getInt() - 4];
        in.get(body);
        String text = new String(body, UTF_8);
        assertFalse(text.contains("CXX000"), text);
        replies.add(
            type == 'E'
                ? text.substring(text.indexOf("\0C") + 2).substring(0, 5)
                : type == 'Z' ? "Z" + text : "" + type);
      }
      return replies.toString().replaceFirst("R K (S )+ZI ?", "");
    }
  }

  @Test
  void an_error_skips_to_the_sync_and_undoes_the_implicit_transaction() throws IOException {
    assertEquals(
        "C ZI 1 2 C 42703 ZI T C ZI",
        exchange(
            STARTUP,
            message('Q', "CREATE TABLE t (n INT)"),
            prepare("INSERT INTO t VALUES (1)"),
            EXECUTE,
            prepare("SELECT missing FROM t"),
            EXECUTE,
            SYNC,
            message('Q', "SELECT * FROM t")));
    assertEquals(
        "C C C C 22012 ZI T D C ZI",
        exchange(
            STARTUP,
            message(
                'Q',
                "BEGIN; INSERT INTO t VALUES (1); COMMIT; INSERT INTO t VALUES (2); SELECT 1 / 0"),
            message('Q', "SELECT * FROM t")));
    assertEquals(
        "C 22012 ZE 25P02 ZE C ZI",
        exchange(
            STARTUP,
            message('Q', "BEGIN; SELECT 1 / 0"),
            message('Q', "SELECT 1"),
            message('Q', "COMMIT")));
  }

  @Test
  void portals_suspend_and_end_with_their_transaction() throws IOException {
    byte[] two = message('E', "", 2);
    assertEquals(
        "1 2 D D s D C C ZI 34000 ZI",
        exchange(STARTUP, prepare("VALUES (1), (2), (3)"), two, two, two, SYNC, two, SYNC));
    assertEquals(
        "I ZI 1 2 I ZI 26000 ZI",
        exchange(
            STARTUP,
            message('Q', " -- nothing\n;"),
            prepare(""),
            EXECUTE,
            SYNC,
            message('B', "", "absent", NONE, NONE, NONE),
            SYNC));
  }

  @Test
  void bad_messages_get_an_error() throws IOException {
    assertEquals(
        "v", exchange(untyped((3 << 16) + 2, "user", "default", "_pq_.x", "1", "")).strip());
    assertEquals("0A000", exchange(untyped(2 << 16, "")));
    assertEquals("54000", exchange("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8)));
    assertEquals("54000", exchange(untyped(3 << 16, "user", "x".repeat(20_000), "")));
    assertEquals("28000", exchange(untyped(3 << 16, "user", "nobody", "")));
    assertEquals("08P01", exchange(STARTUP, message('?')));
    assertEquals("T 54000 ZI", exchange(STARTUP, message('Q', "SELECT repeat('x', 2000000)")));
    assertEquals(
        "54000 ZI T D C ZI",
        exchange(STARTUP, message('Q', "x".repeat(70_000)), message('Q', "SELECT 1")));
    assertEquals(
        "22021 ZI 08P01 ZI",
        exchange(STARTUP, message('Q', new byte[] {'S', -1, 0}), message('Q', new byte[] {'S'})));
    assertEquals(
        "1 22P03 ZI",
        exchange(
            STARTUP,
            message('P', "", "SELECT $1", ONE, 23),
            message('B', "", "", ONE, ONE, ONE, 1, new byte[1], NONE),
            SYNC));
  }

  @Test
  void a_client_that_hoards_statements_gets_an_error() throws IOException {
    String replies =
        exchange(
            STARTUP,
            join(
                IntStream.range(0, 1500)
                    .mapToObj(i -> message('P', "s" + i, "SELECT 1", NONE))
                    .toArray(byte[][]::new)),
            SYNC);
    assertEquals("53200 ZI", replies.replace("1 ", ""));
    TestServer.await(() -> server.service().bufferBytes() == 0);
  }

  @Test
  void a_claimed_length_allocates_nothing() {
    AtomicLong allocated = new AtomicLong();
    MessageReader in =
        new MessageReader(
            new ByteArrayInputStream(
                ByteBuffer.allocate(20_000).put((byte) 'Q').putInt(1 << 29).array()));
    in.allow(1 << 30, allocated::addAndGet);
    assertThrows(EOFException.class, in::next);
    assertTrue(allocated.get() < 40_000, allocated::toString);
  }

  @Test
  void a_silent_client_is_closed_after_the_login_timeout() throws IOException {
    try (TestServer strict = new TestServer("pg-port=0", "login-timeout=100ms");
        Socket socket =
            new Socket(InetAddress.getLoopbackAddress(), strict.server.pgPort().orElseThrow())) {
      assertEquals(-1, socket.getInputStream().read());
    }
  }

  @Test
  @Tag("slow")
  void random_values_decode_or_fail_cleanly() {
    Random random = new Random(1);
    int decoded = 0;
    for (int i = 0; i < 30_000; i++) {
      PgType type = PgType.values().get(random.nextInt(PgType.values().size()));
      byte[] bytes =
          new byte[type.length() > 0 && random.nextBoolean() ? type.length() : random.nextInt(14)];
      String alphabet = i % 2 == 0 ? "\0\0\0\0\1\2\177\377@" : "0123456789-+.:e, []()";
      for (int at = 0; at < bytes.length; at++) {
        bytes[at] = (byte) alphabet.charAt(random.nextInt(alphabet.length()));
      }
      try {
        Object value =
            i % 2 == 0
                ? BinaryFormat.decode(bytes, 0, bytes.length, type, TypeContext.DEFAULT)
                : PlainText.decode(bytes, 0, bytes.length, type.type(), TypeContext.DEFAULT);
        byte[] again = BinaryFormat.encode(value, type.type(), TypeContext.DEFAULT);
        assertEquals(
            0,
            Values.compare(
                value,
                BinaryFormat.decode(
                    again, 0, again.length, PgType.of(type.type()), TypeContext.DEFAULT)),
            type::typeName);
        decoded++;
      } catch (SqlException e) {
        // As in PostgreSQL, these report a syntax error, or a name that they do not find.
        boolean parsed =
            type.typeName()
                    .matches(
                        "_?(hstore|jsonpath|lquery|ltree|ltxtquery|query_int|tsquery|tsvector|reg.*)")
                && e.state().code().startsWith("42");
        assertTrue(parsed || e.state().code().matches("22...|0A000|54000"), e::toString);
      }
    }
    assertTrue(decoded > 2000);
  }

  @Test
  @Tag("slow")
  void mutated_conversations() throws IOException {
    fuzz(Integer.getInteger("varve.fuzz", 600));
  }

  @Test
  @Tag("soak")
  void many_mutated_conversations() throws IOException {
    fuzz(100_000);
  }

  /// Every conversation must end, with well-formed replies, no internal error and no leak.
  private void fuzz(int runs) throws IOException {
    exchange(STARTUP, message('Q', "CREATE TABLE f (n INT, s TEXT)"));
    byte[] parameters =
        join(
            message('P', "s", "SELECT $1 + 1, $2", (short) 2, 23, 1700),
            message('D', "Ss"),
            message(
                'B', "p", "s", ONE, ONE, (short) 2, 4, 7, 10, ONE, NONE, NONE, NONE, ONE, ONE, ONE),
            message('D', "Pp"),
            message('E', "p", 1),
            message('C', "Ss"),
            message('H'),
            SYNC);
    assertEquals("1 t T 2 T D s 3 ZI", exchange(STARTUP, parameters));
    List<byte[]> samples =
        List.of(
            parameters,
            message('Q', "BEGIN; SELECT count(*) FROM f"),
            join(prepare("COPY (SELECT 'a') TO STDOUT"), EXECUTE, SYNC),
            join(
                message('Q', "COPY f FROM STDIN"),
                message('d', "1\ta\\t\\x4\\1\n".getBytes(UTF_8)),
                message('c')),
            join(
                message('Q', "COPY f FROM STDIN CSV"),
                message('d', "1,\"a\"\"\"\r\n".getBytes(UTF_8)),
                message('f', "stop")),
            join(
                message('Q', "COPY f FROM STDIN BINARY"),
                message('d', CopyOptions.SIGNATURE, 0, 0, (short) 2, 4, 1, -1, (short) -1),
                message('c')));
    server.connect().expect("acl setuser ann on >p +sql", "OK");
    byte[] scram =
        join(
            untyped(3 << 16, "user", "ann", "options", "-c a.b=1", ""),
            message('p', "SCRAM-SHA-256", 11, "n,,n=,r=abc".getBytes(UTF_8)),
            message('p', "c=biws,r=abc,p=AAAA".getBytes(UTF_8)));
    Random random = new Random(2);
    for (int run = 0; run < runs; run++) {
      byte[] bytes =
          run % 10 == 0
              ? scram.clone()
              : join(
                  STARTUP,
                  samples.get(random.nextInt(samples.size())),
                  samples.get(random.nextInt(samples.size())));
      for (int changes = random.nextInt(1, 4); changes > 0; changes--) {
        int at = random.nextInt(run % 5 == 0 ? 0 : STARTUP.length, bytes.length);
        bytes[at] =
            (byte) (random.nextBoolean() ? random.nextInt() : bytes[at] + random.nextInt(-2, 3));
      }
      exchange(bytes);
    }
    assertEquals("T D C ZI", exchange(STARTUP, message('Q', "SELECT 1")));
    TestServer.await(
        () ->
            server.service().stats().connectedClients.get() == 1
                && server.service().bufferBytes() == 0);
  }

  @Test
  void a_statement_can_be_released_in_any_transaction() throws IOException {
    byte[] parse = message('P', "s", "SELECT 1", NONE);
    assertEquals(
        "1 C C C C ZT 1 22012 ZE 3 ZE",
        exchange(
            STARTUP,
            parse,
            message('Q', "BEGIN; SAVEPOINT p; DEALLOCATE s; RELEASE p"),
            parse,
            message('Q', "SELECT 1 / 0"),
            message('C', "Ss"),
            SYNC));
  }
}

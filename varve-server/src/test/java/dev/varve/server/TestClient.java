package dev.varve.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.command.Args;
import dev.varve.server.command.InlineWords;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/// A connection that takes commands as lines and shows replies as text.
public final class TestClient implements AutoCloseable {
  public final Socket socket;
  public final RespClient resp;

  public TestClient(int port) {
    try {
      socket = new Socket(InetAddress.getLoopbackAddress(), port);
      socket.setTcpNoDelay(true);
      resp = new RespClient(socket).timeout(Duration.ofSeconds(90));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public TestClient send(String... lines) {
    for (String line : lines) {
      resp.send(new Args(InlineWords.split(line.getBytes(UTF_8)).toArray(byte[][]::new)));
    }
    resp.flush();
    return this;
  }

  public TestClient raw(String bytes) throws IOException {
    socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
    return this;
  }

  public String read() {
    return show(resp.read());
  }

  /// Sends a pipeline and returns its last reply.
  public String call(String... lines) {
    send(lines);
    return Arrays.stream(lines).map(_ -> read()).toList().getLast();
  }

  public void expect(String line, String reply) {
    assertEquals(reply, call(line));
  }

  public void expectPart(String line, String part) {
    String reply = call(line);
    assertTrue(reply.contains(part), reply);
  }

  public void expectClosed() {
    IOException cause = assertThrows(UncheckedIOException.class, this::read).getCause();
    assertTrue(cause instanceof EOFException || cause instanceof SocketException, cause::toString);
  }

  public static String show(Reply reply) {
    return switch (reply) {
      case Reply.Simple simple -> simple.text();
      case Reply.Failure failure -> "-" + failure.text();
      case Reply.Int integer -> Long.toString(integer.value());
      case Reply.Bulk bulk -> new String(bulk.bytes(), bulk.offset(), bulk.length(), UTF_8);
      case Reply.Decimal decimal -> decimal.text();
      case Reply.Verbatim verbatim -> verbatim.text();
      case Reply.Resp3 typed -> typed.text();
      case Reply.Raw raw -> new String(raw.bytes(), UTF_8);
      case Reply.Null _ -> "null";
      case Reply.Array array -> show(array.items());
      case Reply.MapOf map -> "%" + show(map.items());
      case Reply.SetOf set -> "~" + show(set.items());
      case Reply.Push push -> ">" + show(push.items());
      case Reply.Sequence sequence -> show(sequence.items());
    };
  }

  private static String show(List<Reply> items) {
    return items.stream().map(TestClient::show).toList().toString();
  }

  @Override
  public void close() {
    resp.close();
  }
}

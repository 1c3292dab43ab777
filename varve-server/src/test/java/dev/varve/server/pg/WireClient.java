package dev.varve.server.pg;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.TestServer;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;

/// A client that sends single messages and describes the replies. Each character of its strings is
/// one byte on the wire.
@NullMarked
final class WireClient implements AutoCloseable {
  private final Socket socket;
  private final DataInputStream in;
  private byte[] cancelKey = {};

  /// The body of the last RowDescription.
  String description = "";

  WireClient(TestServer server) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), server.server.pgPort().orElseThrow());
    socket.setSoTimeout(90_000);
    socket.setTcpNoDelay(true);
    in = new DataInputStream(socket.getInputStream());
    write(framed(3 << 16, "user", "default", ""));
    var _ = until('Z');
  }

  /// Encodes strings with a zero byte, and numbers by their width.
  static byte[] fields(Object... fields) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    for (Object field : fields) {
      switch (field) {
        case String text -> out.writeBytes(text + "\0");
        case Integer number -> out.writeInt(number);
        case Short number -> out.writeShort(number);
        default -> out.write((byte[]) field);
      }
    }
    return bytes.toByteArray();
  }

  private static byte[] framed(Object... fields) throws IOException {
    byte[] body = fields(fields);
    return fields(Integer.BYTES + body.length, body);
  }

  void write(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  WireClient send(char type, Object... fields) throws IOException {
    write(fields(new byte[] {(byte) type}, framed(fields)));
    return this;
  }

  WireClient parse(String name, String sql, Integer... types) throws IOException {
    return send('P', name, sql, (short) types.length, fields((Object[]) types));
  }

  /// Binds with one format for the parameters and the result. The value `NULL` is a null.
  WireClient bind(String portal, String statement, boolean binary, String... values)
      throws IOException {
    byte[] format = fields((short) 1, (short) (binary ? 1 : 0));
    byte[] all = {};
    for (String value : values) {
      all =
          value.equals("NULL")
              ? fields(all, -1)
              : fields(all, value.length(), value.getBytes(ISO_8859_1));
    }
    return send('B', portal, statement, format, (short) values.length, all, format);
  }

  WireClient execute(String portal, int limit) throws IOException {
    return send('E', portal, limit);
  }

  String sync() throws IOException {
    return send('S').until('Z');
  }

  String query(String sql) throws IOException {
    return send('Q', sql).until('Z');
  }

  /// Sends a cancel request, and waits until the server has handled it.
  void cancel() throws IOException {
    try (Socket other = new Socket(socket.getInetAddress(), socket.getPort())) {
      other.getOutputStream().write(framed(80_877_102, cancelKey));
      var _ = other.getInputStream().read();
    }
  }

  /// Reads up to a message of this type, or the end. Returns rows as `[a|b]`, tags, SQLSTATEs, the
  /// types of a description, and the letters of other messages apart from ReadyForQuery.
  String until(char last) throws IOException {
    StringJoiner replies = new StringJoiner(" ");
    for (int type = in.read(); type >= 0; type = type == last ? -1 : in.read()) {
      ByteBuffer body = ByteBuffer.wrap(in.readNBytes(in.readInt() - Integer.BYTES));
      String text = new String(body.array(), ISO_8859_1);
      description = type == 'T' ? text : description;
      switch (type) {
        case 'K' -> cancelKey = body.array();
        case 'S', 'N', 'Z' -> {}
        case 'E' -> replies.add(text.substring(text.indexOf("\0C") + 2).substring(0, 5));
        case 'C' -> replies.add(text.substring(0, text.length() - 1));
        case 'd' -> replies.add("d" + text);
        case 'D', 't' -> replies.add(list(body, text, type == 'D'));
        default -> replies.add(Character.toString(type));
      }
    }
    return replies.toString();
  }

  private static String list(ByteBuffer body, String text, boolean row) {
    StringJoiner items = new StringJoiner("|", row ? "[" : "t[", "]");
    for (int left = body.getShort(); left > 0; left--) {
      int number = body.getInt();
      if (row && number >= 0) {
        items.add(text.substring(body.position(), body.position() + number));
        body.position(body.position() + number);
      } else {
        items.add(row ? "NULL" : Integer.toString(number));
      }
    }
    return items.toString();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}

package dev.varve.server.compat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A connection that keeps every distinction of the wire format, such as the three nulls and the
/// digits of a double. It therefore shares no decoder with the server.
final class ScriptConnection implements AutoCloseable {
  static final Value CLOSED = new Value('?', "(closed)", List.of());

  private final Socket socket;
  private final DataInputStream in;

  /// A reply: its type byte, and either its text or its items. A map alternates keys and values.
  record Value(char type, String text, List<Value> items) {
    static Value array(List<Value> items) {
      return new Value('*', null, items);
    }

    /// Returns the items in groups of `width`.
    Stream<List<Value>> groups(int width) {
      return IntStream.range(0, Math.ceilDiv(items.size(), width))
          .mapToObj(i -> items.subList(i * width, Math.min(items.size(), (i + 1) * width)));
    }

    @Override
    public String toString() {
      return switch (type) {
        case '+', '-' -> type + text;
        case '$' -> quote(text);
        case '=' -> "verbatim" + quote(text);
        case ',' -> "double(" + text + ")";
        case '*' -> items.toString();
        case '~' -> "set" + items;
        case '>' -> "push" + items;
        case '%' ->
            groups(2)
                .map(pair -> pair.getFirst() + ": " + pair.getLast())
                .collect(Collectors.joining(", ", "{", "}"));
        default -> text;
      };
    }

    private static String quote(String bytes) {
      StringBuilder quoted = new StringBuilder("\"");
      for (int i = 0; i < bytes.length(); i++) {
        char c = bytes.charAt(i);
        switch (c) {
          case '"', '\\' -> quoted.append('\\').append(c);
          case '\r' -> quoted.append("\\r");
          case '\n' -> quoted.append("\\n");
          default -> quoted.append(c < ' ' || c > '~' ? "\\x%02x".formatted((int) c) : c);
        }
      }
      return quoted.append('"').toString();
    }
  }

  ScriptConnection(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(60_000);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  void send(List<byte[]> words) throws IOException {
    sendAll(List.of(words));
  }

  /// Sends commands in one write, so that the server sees a pipeline.
  void sendAll(List<List<byte[]>> commands) throws IOException {
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    for (List<byte[]> words : commands) {
      request.writeBytes(("*" + words.size() + "\r\n").getBytes(ISO_8859_1));
      for (byte[] word : words) {
        request.writeBytes(("$" + word.length + "\r\n").getBytes(ISO_8859_1));
        request.writeBytes(word);
        request.writeBytes(new byte[] {'\r', '\n'});
      }
    }
    request.writeTo(socket.getOutputStream());
  }

  Value call(String... words) throws IOException {
    send(Stream.of(words).map(word -> word.getBytes(ISO_8859_1)).toList());
    return read();
  }

  /// Returns the next reply, or [#CLOSED] if the server has closed the connection.
  Value read() throws IOException {
    try {
      return value();
    } catch (EOFException | SocketException _) {
      close();
      return CLOSED;
    }
  }

  private Value value() throws IOException {
    char type = (char) in.readUnsignedByte();
    String line = line();
    return switch (type) {
      case '+', '-', ':', ',' -> new Value(type, line, List.of());
      case '#', '(' -> new Value('_', (type == '#' ? "boolean(" : "big(") + line + ")", List.of());
      case '_' -> new Value(type, "null", List.of());
      case '$', '=' -> line.equals("-1") ? new Value('_', "nil", List.of()) : string(type, line);
      case '*', '~', '>', '%' -> {
        if (line.equals("-1")) {
          yield new Value('_', "nil-array", List.of());
        }
        List<Value> items = new ArrayList<>();
        for (int left = Integer.parseInt(line) * (type == '%' ? 2 : 1); left > 0; left--) {
          items.add(value());
        }
        yield new Value(type, null, items);
      }
      default -> throw new IOException("unknown reply type: " + type + line);
    };
  }

  private Value string(char type, String length) throws IOException {
    String text = new String(in.readNBytes(Integer.parseInt(length)), ISO_8859_1);
    if (!line().isEmpty()) {
      throw new IOException("a string is longer than its stated length " + length);
    }
    return new Value(type, text, List.of());
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int c; (c = in.readUnsignedByte()) != '\r'; ) {
      line.append((char) c);
    }
    if (in.readUnsignedByte() != '\n') {
      throw new IOException("no line feed after " + line);
    }
    return line.toString();
  }

  boolean isClosed() {
    return socket.isClosed();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}

package dev.varve.server.redis.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.command.Args;
import dev.varve.server.redis.wire.ReplyEncoder;
import dev.varve.server.reply.Reply;
import dev.varve.server.socket.ClientTls;
import dev.varve.server.socket.UnixSocket;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// A connection that sends commands and reads RESP2 or RESP3 replies. Error replies are returned;
/// network errors throw [UncheckedIOException].
///
/// @threads one may send while another reads
public final class RespClient implements AutoCloseable {
  private static final int CONNECT_MILLIS = 10_000;
  private static final int LINE_BYTES_MAX = 1 << 20;
  private static final int DEPTH_MAX = 32;

  private final Socket socket;
  private final InputStream input;
  private final ReplyEncoder encoder = new ReplyEncoder(new byte[8192], this::write);

  /// Takes ownership of a connected socket.
  public RespClient(Socket socket) throws IOException {
    this.socket = socket;
    this.input = new BufferedInputStream(socket.getInputStream());
  }

  public static RespClient connect(String host, int port) {
    return open(new Socket(), host, port);
  }

  /// Connects to a Unix socket.
  public static RespClient connect(Path socket) {
    try {
      return new RespClient(UnixSocket.open(socket));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Connects with TLS 1.3 and verifies the server's certificate and host name. Presents a client
  /// certificate, unless it or its key is null.
  ///
  /// @param trusted a PEM file of trusted certificates, or null for those of the JDK
  public static RespClient connectTls(
      String host,
      int port,
      @Nullable Path trusted,
      @Nullable Path certificate,
      @Nullable Path key) {
    try {
      SSLContext context =
          trusted == null && certificate == null
              ? SSLContext.getDefault()
              : ClientTls.context(trusted, certificate, key);
      SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket();
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setProtocols(new String[] {"TLSv1.3"});
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      return open(socket, host, port);
    } catch (IOException | GeneralSecurityException e) {
      throw new UncheckedIOException(new IOException("cannot set up TLS: " + e, e));
    }
  }

  private static RespClient open(Socket socket, String host, int port) {
    try {
      socket.connect(new InetSocketAddress(host, port), CONNECT_MILLIS);
      socket.setTcpNoDelay(true);
      socket.setKeepAlive(true);
      return new RespClient(socket);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Limits how long a read waits; zero, the default, means no limit.
  public RespClient timeout(Duration limit) {
    try {
      socket.setSoTimeout((int) limit.toMillis());
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Reply call(String... words) {
    return call(Args.of(words));
  }

  public Reply call(Args command) {
    send(command);
    flush();
    return read();
  }

  /// Buffers a command until [#flush].
  public void send(Args command) {
    encoder.encode(Reply.bulks(command.from(0)), false);
  }

  public void flush() {
    encoder.flush();
  }

  private void write(byte[] bytes, int length) {
    try {
      socket.getOutputStream().write(bytes, 0, length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Waits for the next reply or message.
  public Reply read() {
    try {
      return readReply(0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new UncheckedIOException(new IOException("the reply is not in the Redis protocol", e));
    }
  }

  private Reply readReply(int depth) throws IOException {
    Objects.checkIndex(depth, DEPTH_MAX);
    int type = input.read();
    // No reply starts with these letters: they start PostgreSQL's error message and "HTTP/".
    if (depth == 0 && (type == 'E' || type == 'H')) {
      throw new ProtocolException(
          "this is the server's "
              + (type == 'E' ? "PostgreSQL" : "HTTP")
              + " port; give its Redis port, which is 6379 by default");
    }
    String line = readLine();
    return switch (type) {
      case '+' -> new Reply.Simple(line);
      case '-' -> Reply.error(line);
      case ':' -> Reply.of(Long.parseLong(line));
      case ',' -> new Reply.Decimal(line);
      case '_' -> Reply.NULL;
      case '#' -> Reply.of(line.equals("t"));
      case '(' -> Reply.bulk(line);
      case '$' -> line.equals("-1") ? Reply.NULL : Reply.bulk(readBytes(line));
      case '=' -> new Reply.Verbatim(new String(readBytes(line), ISO_8859_1).substring(4));
      case '*' -> line.equals("-1") ? Reply.NULL_ARRAY : Reply.array(readItems(line, 1, depth));
      case '%' -> new Reply.MapOf(readItems(line, 2, depth));
      case '~' -> new Reply.SetOf(readItems(line, 1, depth));
      case '>' -> new Reply.Push(readItems(line, 1, depth));
      default -> throw new IllegalArgumentException("unknown type " + type);
    };
  }

  private List<Reply> readItems(String count, int width, int depth) throws IOException {
    List<Reply> items = new ArrayList<>();
    for (long left = Long.parseLong(count) * width; left > 0; left--) {
      items.add(readReply(depth + 1));
    }
    return items;
  }

  private byte[] readBytes(String length) throws IOException {
    byte[] bytes = input.readNBytes(Integer.parseInt(length));
    readLine();
    return bytes;
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = input.read(); next != '\n'; next = input.read()) {
      if (next < 0) {
        throw new EOFException("the server closed the connection");
      }
      Objects.checkIndex(line.append((char) next).length(), LINE_BYTES_MAX);
    }
    return line.substring(0, line.length() - 1);
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package dev.varve.server.redis.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.command.Args;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.redis.wire.RequestParser;
import dev.varve.server.reply.CommandException;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A connection to a Redis server, as its replica.
///
/// @threads one reads; any may [#send] and [#close]
final class SourceConnection implements AutoCloseable {
  private static final int CONNECT_MILLIS = 5_000;

  /// Redis sends something every ten seconds.
  private static final int SILENCE_MILLIS = 60_000;

  private static final int LINE_BYTES_MAX = 1024;
  private static final int BUFFER_BYTES = 64 << 10;

  private final Socket socket = new Socket();
  private final RequestParser parser;
  private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
  private InputStream in = InputStream.nullInputStream();
  private volatile OutputStream out = OutputStream.nullOutputStream();

  /// The bytes of the commands read so far.
  long streamBytes;

  SourceConnection(long commandBytesMax) {
    parser = new RequestParser(commandBytesMax);
  }

  void connect(String host, int port, ServerConfig config) throws IOException {
    socket.connect(new InetSocketAddress(host, port), CONNECT_MILLIS);
    socket.setSoTimeout(SILENCE_MILLIS);
    socket.setTcpNoDelay(true);
    Socket channel =
        config.number(Setting.TLS_REPLICATION) != 0
            ? SourceTls.secure(socket, host, config)
            : socket;
    in = new BufferedInputStream(channel.getInputStream(), BUFFER_BYTES);
    out = channel.getOutputStream();
  }

  InputStream input() {
    return in;
  }

  void send(String... words) throws IOException {
    StringBuilder text = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      text.append('$')
          .append(word.getBytes(UTF_8).length)
          .append("\r\n")
          .append(word)
          .append("\r\n");
    }
    write(text.toString());
  }

  synchronized void write(String text) throws IOException {
    out.write(text.getBytes(UTF_8));
  }

  /// Sends a command and returns its one-line reply, which must not be an error.
  String call(String... words) throws IOException {
    send(words);
    String reply = line();
    if (!reply.startsWith("+")) {
      // A server without the command AUTH quotes its arguments.
      String shown = words[0].equals("AUTH") ? reply.split("[`'\"]", 2)[0] : reply;
      throw new IOException(
          "it answers " + words[0] + " with " + shown.replaceAll("\\p{Cntrl}", "?"));
    }
    return reply.substring(1);
  }

  /// Returns the next line. Empty ones only keep the connection alive.
  String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n' || line.isEmpty(); next = in.read()) {
      if (next < 0) {
        throw new EOFException("it closed the connection");
      } else if (line.length() == LINE_BYTES_MAX) {
        throw new IOException("it does not speak the Redis protocol");
      } else if (next != '\r' && next != '\n') {
        line.append((char) next);
      }
    }
    return line.toString();
  }

  /// Returns the next command, or null if it has not arrived and `wait` is false.
  @Nullable Args next(boolean wait) throws IOException {
    while (true) {
      int start = received.position();
      Args command = parse();
      streamBytes += received.position() - start;
      if (command != null || (!wait && in.available() == 0)) {
        return command;
      }
      int count = in.read(received.array());
      if (count < 0) {
        throw new EOFException("it closed the connection");
      }
      received.clear().limit(count);
    }
  }

  private @Nullable Args parse() {
    try {
      return parser.next(received, true);
    } catch (CommandException e) {
      throw parser.isOversized() ? new TooLargeException("a command") : e;
    }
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

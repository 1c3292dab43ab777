package dev.varve.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Forwards HTTP requests to a port on loopback, and injects faults.
public final class FaultyProxy implements AutoCloseable {
  /// What happens to a request.
  public enum Fault {
    NONE,
    THROTTLE,
    LOSE_REQUEST,
    LOSE_REPLY,
    CUT_REPLY,
    FLIP_BIT
  }

  private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d+)");

  /// The first line of each request.
  public final Queue<String> requests = new ConcurrentLinkedQueue<>();

  /// Chooses by the first line of a request.
  public volatile Function<String, Fault> faults = _ -> Fault.NONE;

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

  public FaultyProxy(int target) throws IOException {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            while (true) {
              Socket client = listener.accept();
              Thread.ofPlatform().daemon().start(() -> serve(client, target));
            }
          } catch (IOException _) {
            // Closed.
          }
        });
  }

  public int port() {
    return listener.getLocalPort();
  }

  private void serve(Socket client, int target) {
    try (client;
        Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
      DataInputStream in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
      StringBuilder head = new StringBuilder();
      while (head.indexOf("\r\n\r\n", Math.max(0, head.length() - 4)) < 0) {
        head.append((char) in.readUnsignedByte());
      }
      // The client would wait three seconds for this reply before it sends a body.
      if (head.indexOf("100-continue") >= 0) {
        client.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(UTF_8));
      }
      Matcher length = LENGTH.matcher(head);
      byte[] body = new byte[length.find() ? Integer.parseInt(length.group(1)) : 0];
      in.readFully(body);
      String line = head.substring(0, head.indexOf("\r"));
      requests.add(line);
      Fault fault = faults.apply(line);
      if (fault == Fault.THROTTLE) {
        client
            .getOutputStream()
            .write(
                "HTTP/1.1 503 Slow Down\r\nConnection: close\r\n\r\n<Error><Code>SlowDown</Code></Error>"
                    .getBytes(UTF_8));
      } else if (fault != Fault.LOSE_REQUEST) {
        if (fault == Fault.FLIP_BIT && line.startsWith("PUT") && body.length > 0) {
          body[body.length / 2] ^= 1;
        }
        // In one piece, because MinIO resets the connection if a body follows its rejection.
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.writeBytes(
            head.toString()
                .replaceAll("(?im)^(connection|expect):.*\r\n", "")
                .replace("\r\n\r\n", "\r\nConnection: close\r\n\r\n")
                .getBytes(UTF_8));
        request.writeBytes(body);
        request.writeTo(server.getOutputStream());
        byte[] reply = server.getInputStream().readAllBytes();
        int headBytes = new String(reply, ISO_8859_1).indexOf("\r\n\r\n") + 4;
        client
            .getOutputStream()
            .write(
                reply,
                0,
                switch (fault) {
                  case LOSE_REPLY -> 0;
                  case CUT_REPLY -> (headBytes + reply.length) / 2;
                  default -> reply.length;
                });
      }
    } catch (IOException _) {
      // The client has gone.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}

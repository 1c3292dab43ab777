package dev.varve.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/// The Redis clients of the [ServerTraining].
@NullMarked
final class RedisTraining {
  private static final int CLIENTS = 32;
  private static final int KEYS = 50_000;

  /// `#` stands for a random number, and `?` for a value. These commands are each sent alone.
  private static final List<String> FREQUENT =
      List.of(
          "GET user:#",
          "SET user:# ?",
          "GET user:#",
          "INCR visits:#",
          "HSET profiles field:# ?",
          "ZADD ranking # player:#",
          "LPUSH jobs ?");

  /// These are mixed.
  private static final List<String> OTHERS =
      List.of(
          "PING",
          "SET session:# ? EX 1",
          "EXPIRE user:# 600",
          "DEL user:#",
          "EXISTS user:#",
          "MGET user:# user:#",
          "HSET order:# state ?",
          "HGET profiles field:#",
          "HGETALL order:#",
          "SADD tags tag:#",
          "SISMEMBER tags tag:#",
          "RPOP jobs",
          "LRANGE jobs 0 9",
          "ZSCORE ranking player:#",
          "ZRANK ranking player:#",
          "ZRANGE ranking 0 9",
          "ZPOPMIN ranking",
          "XADD events * field ?",
          "EVAL return(redis.call('GET',KEYS[1])) 1 user:#");

  private final SplittableRandom random = new SplittableRandom(1);
  private final int port;
  private final String password;

  RedisTraining(int port, String password) {
    this.port = port;
    this.password = password;
  }

  /// Sends about `requests` of each frequent command. Throws if any request fails.
  void runPass(int requests) throws IOException {
    for (String command : FREQUENT) {
      send(List.of(command), CLIENTS, 16, requests);
      send(List.of(command), CLIENTS, 1, requests / 16);
    }
    send(OTHERS, CLIENTS, 4, requests / 4);
    send(FREQUENT, 1, 1, requests / 128);
  }

  /// Sends commands over new connections, each with a pipeline of `depth`.
  private void send(List<String> commands, int connections, int depth, int requests)
      throws IOException {
    List<Client> clients = new ArrayList<>();
    try {
      while (clients.size() < connections) {
        clients.add(new Client(new Socket(InetAddress.getLoopbackAddress(), port)));
        clients.getLast().write(encode("AUTH " + password));
        clients.getLast().skipReply();
      }
      for (int sent = 0; sent < requests; sent += connections * depth) {
        for (Client client : clients) {
          StringBuilder pipeline = new StringBuilder();
          for (int i = 0; i < depth; i++) {
            pipeline.append(encode(commands.get(random.nextInt(commands.size()))));
          }
          client.write(pipeline.toString());
        }
        for (int i = 0; i < connections * depth; i++) {
          clients.get(i / depth).skipReply();
        }
      }
    } finally {
      for (Client client : clients) {
        client.close();
      }
    }
  }

  private String encode(String command) {
    String[] words = command.split(" ", -1);
    StringBuilder request = new StringBuilder().append('*').append(words.length).append("\r\n");
    for (String word : words) {
      String text =
          word.equals("?")
              ? Long.toHexString(random.nextLong()).repeat(6)
              : word.replace("#", Integer.toString(random.nextInt(KEYS)));
      request.append('$').append(text.length()).append("\r\n").append(text).append("\r\n");
    }
    return request.toString();
  }

  private static final class Client implements Closeable {
    private final Socket socket;
    private final InputStream in;

    Client(Socket socket) throws IOException {
      this.socket = socket;
      socket.setTcpNoDelay(true);
      in = new BufferedInputStream(socket.getInputStream());
    }

    void write(String requests) throws IOException {
      socket.getOutputStream().write(requests.getBytes(ISO_8859_1));
    }

    void skipReply() throws IOException {
      int type = in.read();
      StringBuilder line = new StringBuilder();
      for (int next = in.read(); next != '\r'; next = in.read()) {
        if (next < 0) {
          throw new EOFException("the server closed the connection");
        }
        line.append((char) next);
      }
      in.skipNBytes(1);
      int count = type == '$' || type == '*' ? Integer.parseInt(line.toString()) : -1;
      if (type == '-') {
        throw new IOException("a request failed: " + line);
      } else if (type == '$' && count >= 0) {
        in.skipNBytes(count + 2L);
      }
      for (int i = 0; type == '*' && i < count; i++) {
        skipReply();
      }
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}

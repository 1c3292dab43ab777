package dev.varve.server.redis.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.HistoryGoneException;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import dev.varve.server.cluster.Addresses;
import dev.varve.server.command.Args;
import dev.varve.server.reply.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ProtocolException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/// Sends commands and turns error replies into the exceptions that a local store throws.
record Requests(RespClient client) {
  private static final int PAGE_ITEMS = 1000;

  /// Logs in if there are credentials, and closes `client` if that fails.
  static Requests logIn(RespClient client, @Nullable String user, String password) {
    Requests requests = new Requests(client);
    try {
      if (user != null || !password.isEmpty()) {
        requests.call("AUTH", user == null ? "default" : user, password);
      }
    } catch (RuntimeException e) {
      client.close();
      throw e;
    }
    return requests;
  }

  /// @param words byte arrays, or values that are sent as text
  Reply call(Object... words) {
    return succeeded(send(words));
  }

  /// Like [#call], but returns error replies.
  Reply send(Object... words) {
    try {
      return client.call(args(words));
    } catch (UncheckedIOException e) {
      throw disconnected(e);
    }
  }

  /// Sends commands with short replies without waiting for each, and throws the first error.
  void pipeline(List<Object[]> commands) {
    try {
      for (int from = 0; from < commands.size(); from += PAGE_ITEMS) {
        List<Object[]> page = commands.subList(from, Math.min(commands.size(), from + PAGE_ITEMS));
        page.forEach(words -> client.send(args(words)));
        client.flush();
        page.stream().map(_ -> client.read()).toList().forEach(Requests::succeeded);
      }
    } catch (UncheckedIOException e) {
      throw disconnected(e);
    }
  }

  private static Args args(Object[] words) {
    return new Args(
        Arrays.stream(words)
            .map(word -> word instanceof byte[] raw ? raw : word.toString().getBytes(UTF_8))
            .toArray(byte[][]::new));
  }

  private static StoreIoException disconnected(UncheckedIOException failure) {
    return new StoreIoException(
        failure.getCause() instanceof ProtocolException
            ? "the connection failed"
            : "the connection failed (check that both sides agree on TLS)",
        Objects.requireNonNull(failure.getCause()));
  }

  static Reply succeeded(Reply reply) {
    if (reply instanceof Reply.Failure failure) {
      throw exception(new String(failure.text().getBytes(ISO_8859_1), UTF_8));
    }
    return reply;
  }

  private static VarveException exception(String error) {
    String[] words = error.split(" ", 3);
    return switch (words[0]) {
      case "ERR", "NOPERM", "WRONGPASS" ->
          new UsageException(error.substring(words[0].length()).strip());
      case "NOAUTH" ->
          new UsageException(
              "the server requires a login; set VARVE_PASSWORD, and --user if needed");
      case "MOVED" ->
          new UsageException(
              "this node is not the leader; use --server " + Addresses.fromRedis(words[2]));
      case "GONE" -> new HistoryGoneException(words[2], Long.parseLong(words[1]));
      default -> new StoreIoException("the server reported an error", new IOException(error));
    };
  }

  <T> T json(Class<T> type, Object... words) {
    return JsonMapper.shared().readValue(bytes(call(words)), type);
  }

  /// Returns the next item of a paged result, or null. Refills `page` with the given command.
  @Nullable List<Reply> next(Queue<Reply> page, String command, String argument) {
    if (page.isEmpty()) {
      page.addAll(items(call(command, argument, PAGE_ITEMS)));
    }
    return page.isEmpty() ? null : items(page.remove());
  }

  static byte[] bytes(Reply reply) {
    return ((Reply.Bulk) reply).bytes();
  }

  static String text(Reply reply) {
    return new String(bytes(reply), UTF_8);
  }

  static long number(Reply reply) {
    return ((Reply.Int) reply).value();
  }

  static List<Reply> items(Reply reply) {
    return ((Reply.Array) reply).items();
  }
}

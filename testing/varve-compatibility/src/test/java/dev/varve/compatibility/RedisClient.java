package dev.varve.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.command.Args;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// One user's connections to all nodes. Follows redirections, and repeats commands that had no
/// effect. A word is a string with one character for each byte.
final class RedisClient implements AutoCloseable {
  /// Matches a repeated word, such as `<3*ab>` for `ababab`, or a byte, such as `%ff`.
  private static final Pattern ESCAPE = Pattern.compile("<(\\d+)\\*([^>]+)>|%(\\p{XDigit}{2})");

  private final Deployment deployment;
  private final String user;
  private final String password;
  private final Map<Integer, RespClient> connections = new HashMap<>();
  private final Map<Integer, String> selected = new HashMap<>();
  private String database = "0";
  private int port;

  RedisClient(Deployment deployment, String user, String password) {
    this.deployment = deployment;
    this.user = user;
    this.password = password;
    port = deployment.ports().getFirst();
  }

  /// Splits a command line into words and expands their escapes.
  static String[] words(String line) {
    return Arrays.stream(new String(line.getBytes(UTF_8), ISO_8859_1).split(" +", -1))
        .map(word -> word.equals("''") ? "" : expand(word))
        .toArray(String[]::new);
  }

  private static String expand(String word) {
    return ESCAPE
        .matcher(word)
        .replaceAll(match ->
            Matcher.quoteReplacement(
                match.group(3) == null
                    ? match.group(2).repeat(Integer.parseInt(match.group(1)))
                    : Character.toString(HexFormat.fromHexDigits(match.group(3)))));
  }

  /// Returns a reply as one line. Of an error it keeps the code, since wording may change.
  static String text(Reply reply) {
    return switch (reply) {
      case Reply.Failure(String text) -> Replies.ERROR + text.split(" ", 2)[0];
      case Reply.Simple(String text) -> text;
      case Reply.Int(long value) -> ":" + value;
      case Reply.Null _ -> "NULL";
      case Reply.Bulk _ -> Replies.text(word(reply).getBytes(ISO_8859_1));
      default ->
          items(reply).stream().map(RedisClient::text).collect(Collectors.joining("|", "[", "]"));
    };
  }

  static String word(Reply reply) {
    if (reply instanceof Reply.Bulk(byte[] bytes, int offset, int length)) {
      return new String(bytes, offset, length, ISO_8859_1);
    }
    throw new AssertionError("expected a string, found " + reply);
  }

  private static List<Reply> items(Reply reply) {
    if (reply instanceof Reply.Array(List<Reply> items)) {
      return items;
    }
    throw new AssertionError("expected an array, found " + reply);
  }

  Reply call(String... words) throws Exception {
    AtomicReference<Reply> reply = new AtomicReference<>();
    Waits.untilNo(() -> {
      while (reply.updateAndGet(_ -> callAt(port, words)) instanceof Reply.Failure(String text)
          && text.matches("(MOVED|TRYAGAIN|CLUSTERDOWN|LOADING) .*")) {
        int next = text.startsWith("MOVED") ? Integer.parseInt(text.split(":", 2)[1]) : port;
        if (next == port) {
          return text;
        }
        port = next;
      }
      return null;
    });
    if (words[0].equals("SELECT")) {
      database = words[1];
      selected.put(port, database);
    }
    return reply.get();
  }

  /// Sends a command to one node.
  Reply callAt(int node, String... words) {
    RespClient connection = connections.get(node);
    if (connection == null) {
      connection = RespClient.connect(deployment.host(), node).timeout(Waits.LIMIT);
      Reply login = connection.call("AUTH", user, password);
      if (login instanceof Reply.Failure) {
        connection.close();
        return login;
      }
      connections.put(node, connection);
    }
    if (!database.equals(selected.getOrDefault(node, "0"))) {
      connection.call("SELECT", database);
      selected.put(node, database);
    }
    return connection.call(
        new Args(
            Arrays.stream(words).map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new)));
  }

  /// Returns the name, type, expiry time and whole value of each key in the selected database.
  List<String> dump() throws Exception {
    Set<String> keys = new TreeSet<>();
    for (int node : deployment.ports()) {
      // Each node lists the keys of the shards that it leads.
      if (callAt(node, "KEYS", "*") instanceof Reply.Array(List<Reply> names)) {
        names.forEach(name -> keys.add(word(name)));
      }
    }
    List<String> lines = new ArrayList<>();
    for (String key : keys) {
      String type = text(call("TYPE", key));
      String expiry = text(call("PEXPIRETIME", key));
      lines.add(
          String.join(" ", Replies.text(key.getBytes(ISO_8859_1)), type, expiry, value(key, type)));
    }
    return lines;
  }

  private String value(String key, String type) throws Exception {
    return switch (type) {
      case "string" -> text(call("GET", key));
      case "list" -> text(call("LRANGE", key, "0", "-1"));
      case "set" -> sorted(call("SMEMBERS", key), 1);
      case "hash" -> sorted(call("HGETALL", key), 2);
      case "zset" -> text(call("ZRANGE", key, "0", "-1", "WITHSCORES"));
      case "stream" -> text(call("XRANGE", key, "-", "+"));
      default -> throw new AssertionError(key + " has the type " + type);
    };
  }

  private static String sorted(Reply reply, int width) {
    List<String> members = new ArrayList<>();
    List<Reply> items = items(reply);
    for (int i = 0; i < items.size(); i += width) {
      members.add(text(Reply.array(items.subList(i, i + width))));
    }
    return members.stream().sorted().collect(Collectors.joining());
  }

  @Override
  public void close() {
    connections.values().forEach(RespClient::close);
  }
}

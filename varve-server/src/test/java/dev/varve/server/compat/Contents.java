package dev.varve.server.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.command.Args;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Describes the Redis data of a server, for comparison with another's.
public final class Contents {
  private Contents() {}

  public static Map<String, String> of(int port) {
    Map<String, String> contents = new TreeMap<>();
    try (RespClient client = RespClient.connect(ScratchServer.HOST, port)) {
      for (int database = 0; database < 16; database++) {
        client.call("select", "" + database);
        for (Reply key : ReplyText.items(client.call("keys", "*"))) {
          contents.put(database + " " + ReplyText.of(key), describe(client, ReplyText.bytes(key)));
        }
      }
      contents.put("functions", ReplyText.of(client.call("function", "list", "withcode")));
    }
    return contents;
  }

  /// Runs a command in which `K` stands for the key and `X` for `other`.
  private static Reply call(RespClient client, String command, byte[] key, byte... other) {
    return client.call(
        new Args(
            Stream.of(command.split(" ", -1))
                .map(word ->
                    word.equals("K") ? key : word.equals("X") ? other : word.getBytes(UTF_8))
                .toArray(byte[][]::new)));
  }

  private static String describe(RespClient client, byte[] key) {
    List<String> parts = new ArrayList<>();
    Consumer<String> add = command -> parts.add(ReplyText.of(call(client, command, key)));
    switch (ReplyText.of(call(client, "type K", key))) {
      case "+list" -> add.accept("lrange K 0 -1");
      case "+zset" -> add.accept("zrange K 0 -1 withscores");
      case "+set" ->
          ReplyText.items(call(client, "smembers K", key))
              .forEach(member -> parts.add(ReplyText.of(member)));
      case "+hash" -> {
        for (Reply field : ReplyText.items(call(client, "hkeys K", key))) {
          Reply time = call(client, "hpexpiretime K fields 1 X", key, ReplyText.bytes(field));
          parts.add(
              ReplyText.of(field)
                  + ReplyText.of(call(client, "hget K X", key, ReplyText.bytes(field)))
                  + (time instanceof Reply.Failure ? "[-1]" : ReplyText.of(time)));
        }
      }
      case "+stream" -> {
        add.accept("xrange K - +");
        for (Reply group : ReplyText.items(call(client, "xinfo groups K", key))) {
          List<Reply> facts = ReplyText.items(group);
          Reply pending =
              call(client, "xpending K X - + 100000", key, ReplyText.bytes(facts.get(1)));
          parts.add(
              ReplyText.of(Reply.array(facts.subList(0, 8)))
                  + ReplyText.of(pending).replaceAll("', \\d+, ", "', "));
        }
      }
      default -> {
        // A HyperLogLog has several encodings.
        boolean counter = ReplyText.of(call(client, "getrange K 0 3", key)).equals("'HYLL'");
        add.accept(counter ? "pfcount K" : "get K");
      }
    }
    add.accept("pexpiretime K");
    return parts.stream().sorted().toList().toString();
  }
}

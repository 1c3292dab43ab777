package dev.varve.server.compat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.reply.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// Renders replies as text for comparison.
public final class ReplyText {
  private ReplyText() {}

  /// Renders a reply with a distinct form for each protocol type.
  public static String of(Reply reply) {
    return switch (reply) {
      case Reply.Bulk bulk -> "'" + new String(bytes(bulk), ISO_8859_1) + "'";
      case Reply.Int number -> Long.toString(number.value());
      case Reply.Simple simple -> "+" + simple.text();
      case Reply.Failure failure -> "-" + failure.text();
      case Reply.Array array -> each(array).toString();
      case Reply.MapOf map -> "map" + each(map);
      case Reply.SetOf set -> "set" + each(set);
      default -> reply.toString();
    };
  }

  public static byte[] bytes(Reply reply) {
    Reply.Bulk bulk = (Reply.Bulk) reply;
    return Arrays.copyOfRange(bulk.bytes(), bulk.offset(), bulk.offset() + bulk.length());
  }

  public static List<Reply> items(Reply reply) {
    return switch (reply) {
      case Reply.Array array -> array.items();
      case Reply.MapOf map -> map.items();
      case Reply.SetOf set -> set.items();
      default -> List.of();
    };
  }

  public static List<String> each(Reply reply) {
    return items(reply).stream().map(ReplyText::of).toList();
  }

  /// Renders a reply without what Redis leaves unspecified: order, random picks and clock readings.
  static String comparable(String[] command, Reply reply) {
    if (reply instanceof Reply.Failure) {
      return of(reply);
    }
    return switch (command[0]) {
      case "keys",
          "hkeys",
          "hvals",
          "smembers",
          "spop",
          "sunion",
          "sinter",
          "sdiff",
          "georadius",
          "georadius_ro",
          "georadiusbymember",
          "georadiusbymember_ro" ->
          sorted(reply, 1);
      case "geosearch" -> command[1].equals("distinct") ? of(reply) : sorted(reply, 1);
      case "hgetall" -> sorted(reply, 2);
      case "sscan" -> sorted(items(reply).get(1), 1);
      case "hscan", "zscan" -> sorted(items(reply).get(1), 2);
      case "srandmember", "hrandfield", "zrandmember" ->
          of(reply).replaceAll("'[^']*'|=[^\\]]*", "?");
      case "xpending" -> of(reply).replaceAll("', \\d+, ", "', idle, ");
      case "xinfo" -> of(reply).replaceAll("(idle|inactive|radix-tree-\\w+)', \\d+|\\d{13}", "$1");
      default -> of(reply);
    };
  }

  static String sorted(Reply reply, int width) {
    List<String> all = each(reply);
    return all.isEmpty()
        ? of(reply)
        : reply.getClass().getSimpleName()
            + IntStream.range(0, all.size() / width)
                .mapToObj(i -> all.subList(i * width, (i + 1) * width).toString())
                .sorted()
                .toList();
  }
}

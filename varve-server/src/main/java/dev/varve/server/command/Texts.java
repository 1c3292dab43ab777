package dev.varve.server.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/// Converts between text and a command's arguments and replies.
public final class Texts {
  private Texts() {}

  /// Returns the UTF-8 bytes of `text`, one per character, as replies hold them.
  public static String wire(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  public static String truncate(String text, int length) {
    return text.substring(0, Math.min(text.length(), length));
  }

  public static String lower(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  /// An unresolved address stands for a Unix socket.
  public static String address(InetSocketAddress address) {
    if (address.isUnresolved()) {
      return address.getHostString() + ":0";
    }
    String host = address.getAddress().getHostAddress();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
  }

  public static List<String> from(Args args, int start) {
    return IntStream.range(start, args.size()).mapToObj(args::text).toList();
  }

  public static long timeoutMillis(Args args, int index) {
    long millis = Numbers.parseLong(args.get(index), "timeout is not an integer or out of range");
    if (millis < 0) {
      throw CommandException.error("timeout is negative");
    }
    return millis;
  }

  public static Reply bulks(Stream<String> texts) {
    return Reply.array(texts.map(Reply::bulk).toList());
  }

  /// Converts strings to bulk strings and numbers to integers; replies stay as they are.
  public static List<Reply> items(Object... values) {
    return Arrays.stream(values)
        .map(
            value ->
                switch (value) {
                  case Reply reply -> reply;
                  case Number number -> Reply.of(number.longValue());
                  default -> Reply.bulk(value.toString());
                })
        .toList();
  }

  public static Reply json(Object value) {
    return Reply.bulk(JsonMapper.shared().writeValueAsBytes(value));
  }

  public static boolean matches(String pattern, String text) {
    return Glob.matches(pattern.getBytes(ISO_8859_1), text.getBytes(ISO_8859_1));
  }
}

package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts the replies of one request to JSON values of bounded total size.
///
/// A bulk string has one character per byte. Whatever does not fit becomes `{text, omitted}`, which
/// counts the missing bytes of a string or, as an array's last item, its missing items.
final class ReplyJson {
  private static final int STRING_BYTES_MAX = 64 << 10;
  private static final int ITEM_BYTES = 16;

  private int left = 256 << 10;

  @Nullable Object convert(Reply reply) {
    left -= ITEM_BYTES;
    return switch (reply) {
      case Reply.Null _ -> null;
      case Reply.Simple(String text) -> Map.of("status", text);
      case Reply.Failure(String text) -> Map.of("error", text);
      // JavaScript numbers have only 53 bits.
      case Reply.Int(long value) -> Map.of("integer", Long.toString(value));
      case Reply.Decimal(String text) -> text;
      case Reply.Resp3 typed -> convert(typed.inResp2());
      case Reply.Raw(byte[] bytes) -> convert(Reply.bulk(bytes));
      case Reply.Verbatim(String text) -> convert(Reply.bulk(text));
      case Reply.Bulk bulk -> string(bulk);
      case Reply.Array(var items) -> array(items);
      case Reply.MapOf(var items) -> array(items);
      case Reply.SetOf(var items) -> array(items);
      case Reply.Push(var items) -> array(items);
      case Reply.Sequence(var items) -> array(items);
    };
  }

  private Object string(Reply.Bulk bulk) {
    int shown = Math.min(bulk.length(), left > -STRING_BYTES_MAX ? STRING_BYTES_MAX : 0);
    left -= shown;
    String text = new String(bulk.bytes(), bulk.offset(), shown, ISO_8859_1);
    return shown == bulk.length() ? text : Map.of("text", text, "omitted", bulk.length() - shown);
  }

  private Object array(List<Reply> items) {
    List<@Nullable Object> shown = new ArrayList<>();
    for (Reply item : items) {
      if (left <= 0 && shown.size() >= 2) { // Pairs stay whole.
        shown.add(Map.of("text", "", "omitted", items.size() - shown.size()));
        break;
      }
      shown.add(convert(item));
    }
    return shown;
  }
}

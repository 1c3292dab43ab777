package dev.varve.server.redis.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.command.Listing;
import dev.varve.server.reply.Reply;
import java.util.Arrays;
import java.util.List;

/// Encodes replies through a reusable buffer, so that a large reply is never copied as a whole.
public final class ReplyEncoder {
  /// A type byte, a 64-bit number and CRLF fit in this, as does the heap overhead of a reply.
  private static final int HEADER_BYTES = 32;

  /// Receives encoded bytes. The array is reused after the call.
  @FunctionalInterface
  public interface Sink {
    void write(byte[] bytes, int length);
  }

  private final byte[] buffer;
  private final Sink sink;
  private int length;

  public ReplyEncoder(byte[] buffer, Sink sink) {
    this.buffer = buffer;
    this.sink = sink;
  }

  /// Returns an upper bound of the encoded size.
  public static long size(Reply reply) {
    // Class checks are cheaper than a pattern switch for the most common replies.
    if (reply instanceof Reply.Bulk bulk) {
      return (long) HEADER_BYTES + bulk.length();
    } else if (reply instanceof Reply.Simple simple) {
      return (long) HEADER_BYTES + simple.text().length();
    }
    return reply instanceof Reply.Int ? HEADER_BYTES : sizeOfAny(reply);
  }

  private static long sizeOfAny(Reply reply) {
    return HEADER_BYTES
        + switch (reply) {
          case Reply.Bulk bulk -> bulk.length();
          case Reply.Simple simple -> simple.text().length();
          case Reply.Int _, Reply.Null _ -> 0;
          case Reply.Failure failure -> failure.text().length();
          case Reply.Decimal decimal -> decimal.text().length();
          case Reply.Verbatim verbatim -> verbatim.text().length();
          case Reply.Resp3 typed -> typed.text().length();
          case Reply.Raw raw -> raw.bytes().length;
          case Reply.Array array -> size(array.items());
          case Reply.MapOf map -> size(map.items());
          case Reply.SetOf set -> size(set.items());
          case Reply.Push push -> size(push.items());
          case Reply.Sequence sequence -> size(sequence.items());
        };
  }

  private static long size(List<Reply> items) {
    long bytes = 0;
    for (Reply item : items) {
      bytes += size(item);
    }
    return bytes;
  }

  @SuppressWarnings("IfChainToSwitch") // Class checks are cheaper for the most common replies.
  public void encode(Reply reply, boolean resp3) {
    if (reply instanceof Reply.Bulk bulk) {
      encodeBulk(bulk);
    } else if (reply instanceof Reply.Int integer) {
      header(':', integer.value());
    } else if (reply instanceof Reply.Simple simple) {
      line('+', simple.text());
    } else {
      encodeAny(reply, resp3);
    }
  }

  private void encodeBulk(Reply.Bulk bulk) {
    header('$', bulk.length());
    content(bulk.bytes(), bulk.offset(), bulk.length());
  }

  private void encodeAny(Reply reply, boolean resp3) {
    switch (reply) {
      case Reply.Bulk bulk -> encodeBulk(bulk);
      case Reply.Simple simple -> line('+', simple.text());
      case Reply.Int integer -> header(':', integer.value());
      case Reply.Null _ when resp3 -> line('_', "");
      case Reply.Null nothing -> line(nothing.array() ? '*' : '$', "-1");
      case Reply.Failure failure -> line('-', failure.text());
      case Reply.Decimal decimal when resp3 -> line(',', decimal.text());
      case Reply.Decimal decimal -> counted('$', decimal.text());
      case Reply.Verbatim verbatim when resp3 -> counted('=', "txt:" + verbatim.text());
      case Reply.Verbatim verbatim -> counted('$', verbatim.text());
      case Reply.Resp3 typed when !resp3 -> encode(typed.inResp2(), false);
      case Reply.Resp3 typed when typed.type() == '=' -> counted('=', typed.text());
      case Reply.Resp3 typed -> line(typed.type(), typed.text());
      case Reply.Raw raw -> copy(raw.bytes(), 0, raw.bytes().length);
      case Reply.Array array -> aggregate('*', array.items(), resp3);
      case Reply.MapOf map -> aggregate(resp3 ? '%' : '*', map.items(), resp3);
      case Reply.SetOf set -> aggregate(resp3 ? '~' : '*', set.items(), resp3);
      case Reply.Push push -> aggregate(resp3 ? '>' : '*', push.items(), resp3);
      case Reply.Sequence sequence -> sequence.items().forEach(item -> encode(item, resp3));
    }
  }

  /// Encodes the start of a reply whose items follow.
  public void open(Listing listing, boolean resp3) {
    switch (resp3 || listing.shape() == Listing.Shape.BYTES
        ? listing.shape()
        : Listing.Shape.ARRAY) {
      case ARRAY -> header('*', listing.count());
      case SET -> header('~', listing.count());
      case BYTES -> {}
      case MAP -> header('%', listing.count() / 2);
    }
  }

  /// Passes the buffered bytes to the sink.
  public void flush() {
    if (length > 0) {
      sink.write(buffer, length);
      length = 0;
    }
  }

  private void aggregate(char type, List<Reply> items, boolean resp3) {
    header(type, type == '%' ? items.size() / 2 : items.size());
    for (Reply item : items) {
      encode(item, resp3);
    }
  }

  private void counted(char type, String text) {
    header(type, text.length());
    byte[] bytes = text.getBytes(ISO_8859_1);
    content(Arrays.copyOf(bytes, text.length()), 0, text.length());
  }

  private void header(char type, long number) {
    if (number < 0 || buffer.length - length < HEADER_BYTES) {
      line(type, Long.toString(number));
      return;
    }
    int end = length + 2;
    for (long rest = number; rest >= 10; rest /= 10) {
      end++;
    }
    buffer[length] = (byte) type;
    long rest = number;
    for (int at = end - 1; at > length; at--, rest /= 10) {
      buffer[at] = (byte) ('0' + rest % 10);
    }
    buffer[end] = '\r';
    buffer[end + 1] = '\n';
    length = end + 2;
  }

  private void line(char type, String text) {
    put(type);
    for (int i = 0; i < text.length(); i++) {
      put(text.charAt(i) > 0xff ? '?' : text.charAt(i));
    }
    put('\r');
    put('\n');
  }

  private void content(byte[] bytes, int offset, int count) {
    if (count <= buffer.length - length - 2) {
      System.arraycopy(bytes, offset, buffer, length, count);
      length += count;
    } else {
      copy(bytes, offset, count);
    }
    put('\r');
    put('\n');
  }

  private void copy(byte[] bytes, int offset, int count) {
    for (int done = 0; done < count; ) {
      if (length == buffer.length) {
        flush();
      }
      int part = Math.min(count - done, buffer.length - length);
      System.arraycopy(bytes, offset + done, buffer, length, part);
      length += part;
      done += part;
    }
  }

  private void put(char value) {
    if (length == buffer.length) {
      flush();
    }
    buffer[length++] = (byte) value;
  }
}

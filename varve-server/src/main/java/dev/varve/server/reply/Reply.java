package dev.varve.server.reply;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a command. Each variant states its RESP3 type and, if different, its RESP2 type.
///
/// Strings hold one byte per character (ISO 8859-1), so that errors can quote binary arguments.
public sealed interface Reply {
  Reply OK = new Simple("OK");
  Reply NULL = new Null(false);
  Reply NULL_ARRAY = new Null(true);
  Reply ZERO = new Int(0);
  Reply ONE = new Int(1);
  Reply EMPTY = new Array(List.of());

  /// A simple string, `+`.
  record Simple(String text) implements Reply {}

  /// An error, `-`, that starts with its code. Line breaks become spaces.
  record Failure(String text) implements Reply {
    public Failure {
      text = text.replace('\r', ' ').replace('\n', ' ');
    }
  }

  /// An integer, `:`.
  record Int(long value) implements Reply {}

  /// A bulk string, `$`: a slice of an array that is never modified.
  record Bulk(byte[] bytes, int offset, int length) implements Reply {}

  /// A double, `,`, already formatted. RESP2: a bulk string.
  record Decimal(String text) implements Reply {}

  /// A verbatim string, `=`, of format `txt`. RESP2: a bulk string.
  record Verbatim(String text) implements Reply {}

  /// A boolean, `#`, big number, `(`, or verbatim string, `=`, that a script returns.
  record Resp3(char type, String text, Reply inResp2) implements Reply {}

  /// Bytes without framing: a part of the file that `SYNC` sends.
  record Raw(byte[] bytes) implements Reply {}

  /// A null, `_`. RESP2: `*-1` if `array`, otherwise `$-1`.
  record Null(boolean array) implements Reply {}

  /// An array, `*`.
  record Array(List<Reply> items) implements Reply {}

  /// A map, `%`, with keys and values alternating in `items`. RESP2: a flat array.
  record MapOf(List<Reply> items) implements Reply {}

  /// A set, `~`. RESP2: an array.
  record SetOf(List<Reply> items) implements Reply {}

  /// An out-of-band message, `>`. RESP2: an array.
  record Push(List<Reply> items) implements Reply {}

  /// Several replies in a row with no header, as `SUBSCRIBE a b` sends.
  record Sequence(List<Reply> items) implements Reply {}

  static Reply of(long value) {
    return new Int(value);
  }

  /// Returns the integer 1 or 0.
  static Reply of(boolean value) {
    return value ? ONE : ZERO;
  }

  /// Returns a bulk string, or [#NULL] for null.
  static Reply bulk(byte @Nullable [] bytes) {
    return bytes == null ? NULL : new Bulk(bytes, 0, bytes.length);
  }

  static Reply bulk(String text) {
    return bulk(text.getBytes(ISO_8859_1));
  }

  /// Returns an array of bulk strings.
  static Reply bulks(Collection<byte[]> values) {
    List<Reply> items = new ArrayList<>(values.size());
    for (byte[] value : values) {
      items.add(bulk(value));
    }
    return new Array(items);
  }

  static Reply array(Reply... items) {
    return new Array(Arrays.asList(items));
  }

  static Reply array(List<Reply> items) {
    return new Array(items);
  }

  /// Returns an error; `text` starts with a code such as `ERR`.
  static Reply error(String text) {
    return new Failure(text);
  }
}

package dev.varve.server.datatype.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.reply.CommandException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.function.LongConsumer;

/// Builds canonical text.
public final class Text {
  /// The letters after a backslash, and the characters that they stand for.
  static final String ESCAPES = "\"\\bfnrt";

  static final String ESCAPED = "\"\\\b\f\n\r\t";

  private static final int BYTES_MAX = 512 << 20;

  private final LongConsumer charge;
  private byte[] bytes;
  private int size;

  /// @param expected a size for which the caller has accounted
  /// @param charge receives the memory needed beyond it, and throws if there is too little
  public Text(int expected, LongConsumer charge) {
    bytes = new byte[expected];
    this.charge = charge;
  }

  /// Decodes UTF-8 strictly.
  public static String decode(byte[] utf8) {
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8)).toString();
    } catch (CharacterCodingException _) {
      throw CommandException.error("JSON and its paths must be valid UTF-8");
    }
  }

  static byte[] quote(String value) {
    return new Text(value.length() + 2, _ -> {}).string(value).bytes();
  }

  int size() {
    return size;
  }

  int last() {
    return bytes[size - 1];
  }

  /// Removes and returns the bytes from a position on.
  byte[] cut(int from) {
    byte[] tail = Arrays.copyOfRange(bytes, from, size);
    size = from;
    return tail;
  }

  public byte[] bytes() {
    return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
  }

  /// Rejects a text that is too long.
  public static void checkLength(long length) {
    if (length > BYTES_MAX) {
      throw CommandException.error("JSON text is limited to 512 MiB");
    }
  }

  private void reserve(int count) {
    long needed = (long) size + count;
    checkLength(needed);
    if (needed > bytes.length) {
      int capacity = (int) Math.min(BYTES_MAX, needed + 64 + needed / 8);
      charge.accept((long) capacity - bytes.length);
      bytes = Arrays.copyOf(bytes, capacity);
    }
  }

  public Text add(int c) {
    reserve(1);
    bytes[size++] = (byte) c;
    return this;
  }

  public Text add(byte[] source) {
    return add(source, 0, source.length);
  }

  Text add(byte[] source, int from, int to) {
    reserve(to - from);
    System.arraycopy(source, from, bytes, size, to - from);
    size += to - from;
    return this;
  }

  public Text add(Node value) {
    Node whole = value.loaded();
    return add(whole.text, whole.start, whole.end());
  }

  public Text ascii(String word) {
    for (int i = 0; i < word.length(); i++) {
      add(word.charAt(i));
    }
    return this;
  }

  /// Adds a comma, unless a value starts here or follows a name.
  public Text separate() {
    return size == 0 || last() == '[' || last() == '{' || last() == ':' ? this : add(',');
  }

  public Text string(String value) {
    for (int i = 0; i < value.length(); i++) {
      if (Character.isSurrogate(value.charAt(i)) && value.codePointAt(i++) <= Character.MAX_VALUE) {
        throw CommandException.error("invalid JSON: a Unicode surrogate is not part of a pair");
      }
    }
    byte[] utf8 = value.getBytes(UTF_8);
    add('"');
    int copied = 0;
    for (int at = 0; at < utf8.length; at++) {
      int c = utf8[at] & 0xff;
      if (c < ' ' || c == '"' || c == '\\') {
        add(utf8, copied, at).add('\\');
        copied = at + 1;
        int escape = ESCAPED.indexOf(c);
        if (escape >= 0) {
          add(ESCAPES.charAt(escape));
        } else {
          ascii("u00").add('0' + (c >> 4)).add(Character.forDigit(c & 15, 16));
        }
      }
    }
    return add(utf8, copied, utf8.length).add('"');
  }

  /// Adds the shortest digits of a double, with a fraction or an exponent.
  public Text number(double value) {
    if (!Double.isFinite(value)) {
      throw CommandException.error("number out of range");
    }
    String spelled = Double.toString(value);
    if (spelled.indexOf('E') < 0) {
      return ascii(spelled);
    }
    BigDecimal decimal = new BigDecimal(spelled).stripTrailingZeros();
    int exponent = decimal.precision() - decimal.scale() - 1;
    return exponent >= -5 && exponent < 16
        ? ascii(decimal.toPlainString()).ascii(decimal.scale() > 0 ? "" : ".0")
        : ascii(spelled.replace(".0E", "e").replace('E', 'e'));
  }

  /// Adds a value with the given white space.
  public Text layOut(byte[] text, byte[] indent, byte[] newline, byte[] space) {
    int depth = 0;
    for (int at = 0; at < text.length; ) {
      int c = text[at];
      boolean opens = c == '[' || c == '{';
      // The closing bracket of each kind is two codes after the opening one.
      boolean empty = opens && text[at + 1] == c + 2;
      int next = c == '"' ? Node.afterString(text, at) : at + (empty ? 2 : 1);
      if (c == ']' || c == '}') {
        breakLine(newline, indent, --depth);
      }
      add(text, at, next);
      if (c == ',' || (opens && !empty)) {
        depth += opens ? 1 : 0;
        breakLine(newline, indent, depth);
      } else if (c == ':') {
        add(space);
      }
      at = next;
    }
    return this;
  }

  private void breakLine(byte[] newline, byte[] indent, int depth) {
    add(newline);
    for (int i = 0; i < depth && indent.length > 0; i++) {
      add(indent);
    }
  }
}

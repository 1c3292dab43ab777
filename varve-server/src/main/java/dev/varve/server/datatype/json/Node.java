package dev.varve.server.datatype.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A value inside a document.
public final class Node {
  /// The most arrays and objects that may enclose each other.
  public static final int DEPTH_MAX = 128;

  /// The types that `JSON.TYPE` reports.
  public enum Kind {
    NULL,
    BOOLEAN,
    INTEGER,
    NUMBER,
    STRING,
    ARRAY,
    OBJECT;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The position of an item of a [Container].
  record Place(Node parent, int index) {}

  /// The document, or the item of a container that holds this value.
  final byte[] text;

  /// Where that item is, or null for the document.
  final @Nullable Place place;

  /// Set if this value is a container.
  private @Nullable Container container;

  /// Where the member's name starts; `start` unless the value is in an object.
  final int memberStart;

  final int start;

  /// The number of enclosing containers.
  final int depth;

  /// 0 until it is needed, since finding it reads the whole value.
  private int end;

  private Node(byte[] text, @Nullable Place place, int memberStart, int start, int depth) {
    this.place = place;
    this.text = text;
    this.memberStart = memberStart;
    this.start = start;
    this.depth = depth;
  }

  /// Returns the root of a text that is known to be canonical.
  public static Node root(byte[] text) {
    Node root = new Node(text, null, 0, 0, 0);
    root.end = text.length;
    return root;
  }

  /// Returns the root of a document that is a container.
  public static Node root(Container stored) {
    Node root = root(brackets(stored));
    root.container = stored;
    return root;
  }

  /// Returns the text that stands for a container.
  public static byte[] brackets(Container stored) {
    return stored.isObject() ? new byte[] {'{', '}'} : new byte[] {'[', ']'};
  }

  /// Returns where the value begins in the text of a member.
  public static int valueStart(byte[] member, int nameStart) {
    return afterString(member, nameStart) + 1;
  }

  /// Returns the container that this value is, or null if it is text.
  public @Nullable Container container() {
    return container;
  }

  /// Returns the value's position if it is a whole item of a container, and otherwise null.
  @Nullable Place itemPlace() {
    return memberStart == 0 ? place : null;
  }

  private @Nullable Node item(Container stored, long index) {
    if (index < 0 || index >= stored.size()) {
      return null;
    }
    Container.Item item = stored.get((int) index);
    Node node =
        new Node(
            item.text(),
            new Place(this, (int) index),
            0,
            stored.isObject() ? valueStart(item.text(), 0) : 0,
            depth + 1);
    node.end = item.text().length;
    node.container = item.value();
    return node;
  }

  /// Returns this value with all of its text in memory. The result is only for reading.
  public Node loaded() {
    return container == null ? this : root(container.text());
  }

  /// Returns the value in the text of an element or a member.
  public static Node ofItem(byte[] text, boolean named) {
    Node node = new Node(text, null, 0, named ? valueStart(text, 0) : 0, 1);
    node.end = text.length;
    return node;
  }

  /// Returns the length of [#itemText()].
  public int itemLength() {
    return end() - memberStart;
  }

  /// Returns the text of an element or member, with other bytes in place of its value.
  public byte[] itemText(byte[] value) {
    return ByteBuffer.allocate(start - memberStart + value.length)
        .put(text, memberStart, start - memberStart)
        .put(value)
        .array();
  }

  /// Returns the text of an element or member that is no container.
  public byte[] itemText() {
    return Arrays.copyOfRange(text, memberStart, end());
  }

  public Kind kind() {
    return switch (text[start]) {
      case '{' -> Kind.OBJECT;
      case '[' -> Kind.ARRAY;
      case '"' -> Kind.STRING;
      case 't', 'f' -> Kind.BOOLEAN;
      case 'n' -> Kind.NULL;
      default -> isInteger() ? Kind.INTEGER : Kind.NUMBER;
    };
  }

  private boolean isInteger() {
    for (int at = start; at < end(); at++) {
      if (text[at] == '.' || text[at] == 'e') {
        return false;
      }
    }
    return true;
  }

  public boolean is(Kind kind) {
    return kind() == kind;
  }

  public boolean isNumeric() {
    return text[start] == '-' || (text[start] >= '0' && text[start] <= '9');
  }

  public boolean isContainer() {
    return text[start] == '{' || text[start] == '[';
  }

  public boolean isRoot() {
    return depth == 0;
  }

  public boolean isTrue() {
    return text[start] == 't';
  }

  int end() {
    if (end == 0) {
      int at = start;
      if (text[at] == '"') {
        at = afterString(text, at);
      } else if (isContainer()) {
        int open = 0;
        do {
          int c = text[at];
          at = c == '"' ? afterString(text, at) : at + 1;
          open += c == '[' || c == '{' ? 1 : c == ']' || c == '}' ? -1 : 0;
        } while (open > 0);
      } else {
        while (text[at] != ',' && text[at] != ']' && text[at] != '}') {
          at++;
        }
      }
      end = at;
    }
    return end;
  }

  static int afterString(byte[] text, int opening) {
    int at = opening + 1;
    while (text[at] != '"') {
      at += text[at] == '\\' ? 2 : 1;
    }
    return at + 1;
  }

  /// Returns the length of the value's text.
  public int length() {
    return container != null ? container.length() : end() - start;
  }

  /// Returns the value's text, which the caller must not modify.
  public byte[] bytes() {
    if (container != null) {
      return container.text();
    }
    return isRoot() ? text : Arrays.copyOfRange(text, start, end());
  }

  /// Returns the first element or member, or null for a scalar or an empty container.
  public @Nullable Node first() {
    if (container != null) {
      return item(container, 0);
    }
    return !isContainer() || text[start + 1] == ']' || text[start + 1] == '}'
        ? null
        : at(start + 1, text[start] == '{', depth + 1);
  }

  /// Returns the next element or member of the enclosing container, or null.
  public @Nullable Node next() {
    if (itemPlace() instanceof Place(Node parent, int index)) {
      return parent.child(index + 1L);
    }
    return text[end()] == ',' ? at(end() + 1, memberStart != start, depth) : null;
  }

  private Node at(int position, boolean named, int level) {
    return new Node(text, place, position, named ? valueStart(text, position) : position, level);
  }

  /// Returns the number of elements or members.
  public int size() {
    if (container != null) {
      return container.size();
    }
    int size = 0;
    for (Node child = first(); child != null; child = child.next()) {
      size++;
    }
    return size;
  }

  /// Returns the child at a position, or null if there are fewer.
  public @Nullable Node child(long index) {
    if (container != null) {
      return item(container, index);
    }
    Node child = first();
    for (long i = 0; i < index && child != null; i++) {
      child = child.next();
    }
    return child;
  }

  /// Returns an object's member, or null if it has none of that name or is no object.
  @Nullable Node member(byte[] quoted) {
    if (container != null) {
      return container.isObject() ? item(container, container.indexOf(quoted)) : null;
    }
    Node child = text[start] == '{' ? first() : null;
    while (child != null
        && !Arrays.equals(text, child.memberStart, child.start - 1, quoted, 0, quoted.length)) {
      child = child.next();
    }
    return child;
  }

  /// Returns the member's name in quotes, as a key for a map.
  ByteBuffer quotedName() {
    return ByteBuffer.wrap(text, memberStart, start - 1 - memberStart);
  }

  /// Returns the member's name in UTF-8.
  public byte[] name() {
    return unquote(memberStart, start - 1);
  }

  /// Returns the content of a string in UTF-8.
  public byte[] content() {
    return unquote(start, end());
  }

  String string() {
    return new String(content(), UTF_8);
  }

  private byte[] unquote(int from, int to) {
    byte[] plain = new byte[to - from - 2];
    int size = 0;
    for (int at = from + 1; at < to - 1; at++) {
      int c = text[at];
      if (c == '\\' && text[++at] == 'u') {
        c = 16 * Character.digit(text[at + 3], 16) + Character.digit(text[at + 4], 16);
        at += 4;
      } else if (c == '\\') {
        c = Text.ESCAPED.charAt(Text.ESCAPES.indexOf(text[at]));
      }
      plain[size++] = (byte) c;
    }
    return size == plain.length ? plain : Arrays.copyOf(plain, size);
  }

  /// Returns the spelling of a number.
  public String digits() {
    return new String(text, start, length(), ISO_8859_1);
  }

  public double doubleValue() {
    return Double.parseDouble(digits());
  }

  /// Returns whether this is an integer that fits a `long`. The others are below 2^64.
  public boolean isLong() {
    return is(Kind.INTEGER) && (text[start] == '-' || Long.parseUnsignedLong(digits()) >= 0);
  }

  public long longValue() {
    return Long.parseLong(digits());
  }

  /// Returns how many containers enclose each other in this value; 0 for a scalar.
  public int height() {
    int height = 0;
    for (Node each = container == null ? null : first(); each != null; each = each.next()) {
      height = Math.max(height, 1 + each.height());
    }
    int open = 0;
    for (int at = start; at < end(); at = text[at] == '"' ? afterString(text, at) : at + 1) {
      int c = text[at];
      open += c == '[' || c == '{' ? 1 : c == ']' || c == '}' ? -1 : 0;
      height = Math.max(height, open);
    }
    return height;
  }

  /// Compares two values. The order of members does not matter, and 1 differs from 1.0.
  public boolean sameAs(Node other) {
    if (length() != other.length() || text[start] != other.text[other.start]) {
      return false;
    } else if (container != null || other.container != null) {
      return loaded().sameAs(other.loaded());
    } else if (Arrays.equals(text, start, end(), other.text, other.start, other.end())) {
      return true;
    } else if (!isContainer() || size() != other.size()) {
      return false;
    }
    Map<ByteBuffer, Node> members = new HashMap<>();
    boolean named = is(Kind.OBJECT);
    for (Node each = other.first(); named && each != null; each = each.next()) {
      members.put(each.quotedName(), each);
    }
    for (Node mine = first(), theirs = other.first();
        mine != null && theirs != null;
        mine = mine.next(), theirs = theirs.next()) {
      Node match = named ? members.get(mine.quotedName()) : theirs;
      if (match == null || !mine.sameAs(match)) {
        return false;
      }
    }
    return true;
  }
}

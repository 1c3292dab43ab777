package dev.varve.server.datatype;

import dev.varve.server.datatype.json.Container;
import dev.varve.server.datatype.json.ContainerText;
import dev.varve.server.datatype.json.Node;
import dev.varve.server.datatype.json.Text;
import dev.varve.server.tuning.Threshold;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A long JSON array or object in [PageTree]s, as `docs/format/server-data.md` describes.
final class JsonTree implements Container {
  // The tags of a body. No JSON text starts with them.
  private static final int ARRAY = 1;
  private static final int OBJECT = 2;

  /// A reader that goes from item to item gets about this much at once.
  private static final int RUN_BYTES = 2048;

  private final Entry entry;

  /// The elements, or the members in the order of the serial numbers that precede them.
  private final PageTree items;

  /// Each member's quoted name followed by its serial number; null for an array.
  private final @Nullable PageTree names;

  /// Where the text starts in a stored item.
  private final int textStart;

  /// The length of the items' texts together.
  private long itemBytes;

  private final List<byte[]> run = new ArrayList<>(1);
  private int runStart;

  /// Opens the body that [#encode] has returned.
  JsonTree(Entry entry, Packed body) {
    this.entry = entry;
    boolean object = body.tag() == OBJECT;
    itemBytes = body.longAt(0, 0);
    items = new PageTree(entry.parts(), new Packed(body.get(1)), object);
    names = object ? new PageTree(entry.parts(), new Packed(body.get(2)), true) : null;
    textStart = object ? Long.BYTES : 0;
  }

  /// Returns whether a stored value that starts with a byte is a container.
  static boolean isBody(byte first) {
    return first == ARRAY || first == OBJECT;
  }

  /// Returns whether a value belongs in a container.
  static boolean suits(Entry entry, Node value) {
    return value.isContainer()
        && entry.storage().tuning.exceeds(Threshold.JSON_TEXT_BYTES, value.length());
  }

  /// Stores the items of an array or object.
  static JsonTree create(Entry entry, Node value) {
    byte[] empty = Packed.EMPTY.bytes();
    JsonTree container =
        new JsonTree(
            entry,
            Packed.of(value.is(Node.Kind.OBJECT) ? OBJECT : ARRAY, Bytes.ofLongs(0), empty, empty));
    for (Node each = value.first(); each != null; each = each.next()) {
      container.add(container.size(), container.size(), each);
    }
    return container;
  }

  byte[] encode() {
    byte[] length = Bytes.ofLongs(itemBytes);
    byte[] root = items.root().bytes();
    return (names == null
            ? Packed.of(ARRAY, length, root)
            : Packed.of(OBJECT, length, root, names.root().bytes()))
        .bytes();
  }

  @Override
  public boolean isObject() {
    return names != null;
  }

  @Override
  public int size() {
    return (int) items.size();
  }

  @Override
  public int length() {
    return (int) itemBytes + 1 + Math.max(1, size());
  }

  @Override
  public byte[] text() {
    entry.allowance().charge(length());
    return new ContainerText(this).read(length());
  }

  private byte[] stored(int index) {
    if (index < runStart || index >= runStart + run.size()) {
      int[] wanted = {!run.isEmpty() && index == runStart + run.size() ? RUN_BYTES : 0};
      run.clear();
      runStart = index;
      items.visit(
          index,
          size(),
          false,
          item -> {
            run.add(item);
            wanted[0] -= item.length;
            return wanted[0] > 0;
          });
    }
    return run.get(index - runStart);
  }

  private int valueStart(byte[] stored) {
    return names == null ? 0 : Node.valueStart(stored, textStart);
  }

  private @Nullable JsonTree inner(byte[] stored) {
    int start = valueStart(stored);
    return isBody(stored[start])
        ? new JsonTree(entry, new Packed(Bytes.tail(stored, start)))
        : null;
  }

  /// Returns a stored item with another value.
  private byte[] withValue(byte[] stored, byte[] value) {
    int start = valueStart(stored);
    byte[] changed = Bytes.after(start, value);
    System.arraycopy(stored, 0, changed, 0, start);
    return changed;
  }

  @Override
  public Item get(int index) {
    byte[] stored = stored(index);
    JsonTree inner = inner(stored);
    byte[] item = inner == null ? stored : withValue(stored, Node.brackets(inner));
    return new Item(textStart == 0 ? item : Bytes.tail(item, textStart), inner);
  }

  @Override
  public int indexOf(byte[] quotedName) {
    PageTree sorted = Objects.requireNonNull(names);
    long rank = sorted.rank(quotedName);
    byte[] found = rank < sorted.size() ? sorted.get(rank) : Bytes.EMPTY;
    return Arrays.mismatch(found, quotedName) == quotedName.length
        ? (int) items.rank(Bytes.tail(found, quotedName.length))
        : -1;
  }

  private byte[] nameEntry(byte[] stored) {
    int length = valueStart(stored) - 1 - textStart;
    return ByteBuffer.allocate(length + Long.BYTES)
        .put(stored, textStart, length)
        .put(stored, 0, Long.BYTES)
        .array();
  }

  /// Counts an item and returns its stored form.
  private byte[] admit(long serial, Node item) {
    boolean apart = suits(entry, item);
    byte[] text = apart ? item.itemText(create(entry, item).encode()) : item.itemText();
    count(item.itemLength());
    return names == null ? text : Bytes.prefixed(text, serial);
  }

  private void count(long bytes) {
    itemBytes += bytes;
    Text.checkLength(itemBytes + size() + 2);
    run.clear();
  }

  /// Reverses [#admit].
  private void release(byte[] stored) {
    JsonTree inner = inner(stored);
    count((long) textStart - (inner == null ? stored.length : valueStart(stored) + inner.length()));
    if (inner != null) {
      inner.remove(0, inner.size());
    }
  }

  private void replace(int index, byte[] stored) {
    if (names == null) {
      items.set(index, stored);
    } else {
      items.remove(index, index + 1L);
      items.add(stored);
    }
  }

  private long serial(byte[] stored) {
    return names == null ? 0 : Bytes.longAt(stored, 0);
  }

  @Override
  public void set(int index, byte[] text) {
    byte[] old = stored(index);
    release(old);
    replace(index, admit(serial(old), Node.ofItem(text, isObject())));
  }

  @Override
  public void change(int index, Consumer<Container> action) {
    byte[] old = stored(index);
    JsonTree inner = Objects.requireNonNull(inner(old));
    long before = inner.length();
    action.accept(inner);
    count(inner.length() - before);
    replace(index, withValue(old, inner.encode()));
  }

  @Override
  public void insert(int index, byte[] text) {
    add(
        index,
        names == null || size() == 0 ? 0 : serial(stored(size() - 1)) + 1,
        Node.ofItem(text, isObject()));
  }

  private void add(int index, long serial, Node item) {
    byte[] stored = admit(serial, item);
    items.insert(index, stored);
    if (names != null) {
      names.add(nameEntry(stored));
    }
  }

  @Override
  public void remove(int from, int to) {
    boolean all = to - from == size();
    items.visit(
        from,
        to,
        false,
        stored -> {
          release(stored);
          if (names != null && !all) {
            names.remove(nameEntry(stored));
          }
          return true;
        });
    items.remove(from, to);
    if (names != null && all) {
      names.remove(0, to);
    }
  }
}

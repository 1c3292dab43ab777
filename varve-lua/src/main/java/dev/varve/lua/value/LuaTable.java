package dev.varve.lua.value;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A table: an array for the keys from 1 up, and a hash table that keeps insertion order.
///
/// The array's last element is never nil, and the hash table never has a value for the key after
/// it, so the array's size is the table's length.
public final class LuaTable extends HeapObject {
  private static final int OVERHEAD = 80;

  /// A reference and a boxed number.
  private static final int SLOT_BYTES = 24;

  private static final int ENTRY_BYTES = 2 * SLOT_BYTES + 12;
  private static final @Nullable Object[] NO_VALUES = {};
  private static final int[] NO_INDEX = {0};

  private final Meter meter;
  private @Nullable Object[] array = NO_VALUES;
  private int size;

  /// Keys and values alternate. A removed entry keeps its key, so that a traversal can continue.
  private @Nullable Object[] entries = NO_VALUES;

  private int entriesEnd;

  /// Open addressing; a slot holds the position of a value in `entries`, or 0.
  private int[] index = NO_INDEX;

  private @Nullable LuaTable metatable;
  private boolean frozen;

  public LuaTable(Meter meter) {
    this(meter, 0, 0);
  }

  /// Creates a table with capacity for this many list elements and other entries.
  public LuaTable(Meter meter, int elements, int others) {
    this.meter = meter;
    meter.allocate(OVERHEAD + (long) SLOT_BYTES * elements);
    if (elements > 0) {
      array = new Object[elements];
    }
    if (others > 0) {
      rehash(others);
    }
  }

  public int length() {
    return size;
  }

  public @Nullable LuaTable metatable() {
    return metatable;
  }

  public void setMetatable(@Nullable LuaTable table) {
    checkWritable();
    metatable = table;
  }

  /// Makes every later change an error.
  public LuaTable freeze() {
    frozen = true;
    return this;
  }

  /// Sets a field even if the table is frozen.
  public void force(LuaString key, @Nullable Object value) {
    putEntry(key, value);
  }

  private void checkWritable() {
    if (frozen) {
      throw LuaError.of("Attempt to modify a readonly table");
    }
  }

  public @Nullable Object get(int key) {
    return key > 0 && key <= size
        ? array[key - 1]
        : entriesEnd == 0 ? null : valueAt(find((double) key));
  }

  public @Nullable Object get(@Nullable Object key) {
    if (key instanceof Double number && number.intValue() == number) {
      return get(number.intValue());
    }
    return key == null ? null : valueAt(find(key));
  }

  private @Nullable Object valueAt(int position) {
    return position == 0 ? null : entries[position];
  }

  private static int hash(Object key) {
    int mixed = (key instanceof LuaString string ? string.hashCode() : key.hashCode()) * 0x9E3779B9;
    return mixed ^ (mixed >>> 15);
  }

  /// Returns the position of the key's value, or 0.
  private int find(Object key) {
    int[] slots = index;
    int mask = slots.length - 1;
    for (int slot = hash(key) & mask; slots[slot] != 0; slot = (slot + 1) & mask) {
      Object candidate = entries[slots[slot] - 1];
      if (candidate == key) {
        return slots[slot];
      } else if (key instanceof LuaString string) {
        if (candidate instanceof LuaString other && other.hashCode() == string.hashCode()) {
          meter.scan(string.length() + 32L);
          if (string.equals(other)) {
            return slots[slot];
          }
        }
      } else if (key.equals(candidate)) {
        return slots[slot];
      } else {
        meter.step(1);
      }
    }
    return 0;
  }

  /// Sets a field whose name has one character per byte.
  public LuaTable with(String name, @Nullable Object value) {
    put(LuaString.of(name), value);
    return this;
  }

  public void add(@Nullable Object value) {
    put(size + 1, value);
  }

  public void put(int key, @Nullable Object value) {
    checkWritable();
    if (key > 0 && key <= size) {
      array[key - 1] = value;
      trim();
    } else if (key == size + 1 && value != null) {
      reserve(key);
      array[size++] = value;
      absorb();
    } else {
      putEntry((double) key, value);
    }
  }

  public void put(@Nullable Object key, @Nullable Object value) {
    checkWritable();
    if (key == null) {
      throw LuaError.of("table index is nil");
    } else if (key instanceof Double number && number.intValue() == number) {
      put(number.intValue(), value);
    } else if (key instanceof Double number && number.isNaN()) {
      throw LuaError.of("table index is NaN");
    } else {
      putEntry(key, value);
    }
  }

  /// Sets the elements from `first` on, as a constructor does: nils between them become holes.
  public void putAll(int first, @Nullable Object[] values, int from, int count) {
    int last = first + count - 1;
    reserve(last);
    for (int key = size + 1; key <= last && entriesEnd > 0; key++) {
      array[key - 1] = take(key);
    }
    System.arraycopy(values, from, array, first - 1, count);
    size = Math.max(size, last);
    absorb();
    trim();
  }

  /// Inserts a list element at `position`, which is from 1 to the length.
  public void insert(int position, @Nullable Object value) {
    checkWritable();
    reserve(size + 1);
    meter.scan(4L * (size - position));
    System.arraycopy(array, position - 1, array, position, ++size - position);
    array[position - 1] = value;
    absorb();
  }

  /// Removes the list element at `position`, which is from 1 to the length.
  public @Nullable Object remove(int position) {
    checkWritable();
    Object removed = array[position - 1];
    meter.scan(4L * (size - position));
    System.arraycopy(array, position, array, position - 1, size - position);
    array[size - 1] = null;
    trim();
    return removed;
  }

  private void trim() {
    while (size > 0 && array[size - 1] == null) {
      size--;
    }
  }

  private void reserve(int elements) {
    if (elements > array.length) {
      int capacity = Math.max(elements, Math.max(4, array.length + array.length / 2));
      meter.allocate((long) SLOT_BYTES * (capacity - array.length));
      array = Arrays.copyOf(array, capacity);
    }
  }

  /// Moves the entries that continue the list into the array.
  private void absorb() {
    while (entriesEnd > 0 && get(size + 1) != null) {
      reserve(size + 1);
      array[size] = take(size + 1);
      size++;
    }
  }

  /// Removes an entry and its key, which would mislead a traversal of the array.
  private @Nullable Object take(int key) {
    int position = find((double) key);
    Object value = valueAt(position);
    if (position != 0) {
      entries[position - 1] = null;
      entries[position] = null;
    }
    return value;
  }

  private void putEntry(Object key, @Nullable Object value) {
    int position = find(key);
    if (position != 0) {
      entries[position] = value;
    } else if (value != null) {
      if (entriesEnd == entries.length) {
        int live = 0;
        for (int i = 1; i < entriesEnd; i += 2) {
          live += entries[i] == null ? 0 : 1;
        }
        rehash(Math.max(4, live + live / 2 + 1));
      }
      append(key, value);
    }
  }

  private void append(Object key, Object value) {
    int mask = index.length - 1;
    int slot = hash(key) & mask;
    while (index[slot] != 0) {
      slot = (slot + 1) & mask;
    }
    entries[entriesEnd++] = key;
    index[slot] = entriesEnd;
    entries[entriesEnd++] = value;
  }

  private void rehash(int capacity) {
    meter.allocate((long) ENTRY_BYTES * capacity);
    @Nullable Object[] old = entries;
    entries = new Object[2 * capacity];
    index = new int[Integer.highestOneBit(3 * capacity)];
    entriesEnd = 0;
    for (int i = 0; i < old.length; i += 2) {
      Object value = old[i + 1];
      if (value != null) {
        append(requireNonNull(old[i]), value);
      }
    }
  }

  /// Returns the cursor of the entry after the one at `cursor`, or 0 at the end. A traversal starts
  /// at 0, and may change or remove entries.
  public int advance(int cursor) {
    int next = cursor;
    for (; next < size; next++) {
      if (array[next] != null) {
        meter.step(next - cursor + 1L);
        return next + 1;
      }
    }
    int start = 2 * Math.max(0, cursor - array.length) + 1;
    int position = start;
    while (position < entriesEnd && entries[position] == null) {
      position += 2;
    }
    meter.step(position - start + 1L);
    return position < entriesEnd ? array.length + position / 2 + 1 : 0;
  }

  /// Returns the cursor of a key, or 0 for nil.
  public int cursorOf(@Nullable Object key) {
    if (key == null) {
      return 0;
    }
    int element =
        key instanceof Double number && number.intValue() == number ? number.intValue() : -1;
    int position = element > 0 && element <= size ? 0 : find(element == 0 ? (Object) 0.0 : key);
    if (position != 0) {
      return array.length + position / 2 + 1;
    } else if (element > 0 && element <= array.length) {
      return element;
    }
    throw LuaError.withValue(LuaString.of("invalid key to 'next'"));
  }

  public Object key(int cursor) {
    return cursor <= array.length
        ? (Object) (double) cursor
        : requireNonNull(entries[2 * (cursor - array.length) - 2]);
  }

  public Object value(int cursor) {
    return requireNonNull(
        cursor <= array.length ? array[cursor - 1] : entries[2 * (cursor - array.length) - 1]);
  }

  @Override
  protected long heapBytes() {
    return OVERHEAD + (long) SLOT_BYTES * array.length + (long) ENTRY_BYTES * (entries.length / 2);
  }

  @Override
  protected void visitReferences(Consumer<@Nullable Object> visitor) {
    visitor.accept(metatable);
    for (int i = 0; i < size; i++) {
      visitor.accept(array[i]);
    }
    for (int i = 0; i < entriesEnd; i++) {
      visitor.accept(entries[i]);
    }
  }
}

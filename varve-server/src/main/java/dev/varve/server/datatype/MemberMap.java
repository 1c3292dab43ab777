package dev.varve.server.datatype;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.writepath.Scan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A map of byte strings whose members also have the indexes 0 to `size - 1`.
///
/// A small map is one packed array in insertion order. A large map stores two parts per member:
/// name to index and value, and index to name. Removal moves the last member into the gap. The
/// dense indexes give uniform random picks and a scan cursor that needs no state.
final class MemberMap {
  private static final int LARGE_TAG = 1;

  /// Longer names are stored under a prefix of this length and their SHA-256 hash.
  private static final int NAME_BYTES_MAX = 128;

  /// A lookup costs as much as scanning this many members.
  private static final int SCANNED_PER_LOOKUP = 3;

  private static final int NAMES_AHEAD = 128;
  private static final byte[] AFTER_ALL_NAMES =
      HexFormat.of().parseHex("ff".repeat(2 * NAME_BYTES_MAX));

  private final Parts parts;
  private Packed inline = Packed.EMPTY;
  private long size;

  /// The part number of the entries by name, or 0 if inline. The entries by index have the next.
  private long names;

  /// The name that [#get] read since the last change, and its entry, which a write usually needs.
  private byte @Nullable [] lastRead;

  private byte @Nullable [] lastStored;

  MemberMap(Parts parts, Packed encoded) {
    this.parts = parts;
    if (encoded.tag() == LARGE_TAG) {
      names = encoded.longAt(0, 0);
      size = encoded.longAt(0, 8);
    } else {
      inline = encoded;
      size = encoded.size() / 2;
    }
  }

  Packed encode() {
    assert inline.size() == (names == 0 ? 2 * size : 0)
        : "a map of " + size + " members packs " + inline.size() + " items";
    return names == 0 ? inline : Packed.of(LARGE_TAG, Bytes.ofLongs(names, size));
  }

  long size() {
    return size;
  }

  /// Announces lookups of the first `count` names, and overwrites them.
  void prefetch(byte[][] upcoming, int count) {
    if (names != 0) {
      parts.prefetch(names, upcoming, count);
    }
  }

  byte @Nullable [] get(byte[] name) {
    if (names == 0) {
      int at = find(name);
      return at < 0 ? null : inline.get(at + 1);
    }
    byte[] stored = parts.get(names, nameKey(name));
    lastRead = name;
    lastStored = stored;
    return stored == null ? null : Bytes.tail(stored, Long.BYTES);
  }

  /// See [Members#containsNamesOf].
  Predicate<byte[]> containsNamesOf(MemberMap other) {
    if (names == 0
        || other.names == 0
        || size > SCANNED_PER_LOOKUP * other.size
        || !parts.tuning().allows(Shortcut.MERGED_MEMBERS)) {
      return name -> get(name) != null;
    }
    Queue<byte[]> ahead = new ArrayDeque<>();
    return name -> {
      byte[] key = nameKey(name);
      while (!ahead.isEmpty() && Arrays.compareUnsigned(ahead.element(), key) < 0) {
        ahead.remove();
      }
      if (ahead.isEmpty()) {
        try (Scan scan = parts.scan(names, key)) {
          while (ahead.size() < NAMES_AHEAD && scan.next()) {
            ahead.add(Bytes.tail(scan.borrowKey(), Parts.PREFIX));
          }
        }
        if (ahead.size() < NAMES_AHEAD) {
          ahead.add(AFTER_ALL_NAMES);
        }
      }
      return Arrays.equals(ahead.element(), key);
    };
  }

  byte[] nameAt(long index) {
    return names == 0
        ? inline.get(2 * (int) index)
        : requireNonNull(parts.get(names + 1, Bytes.ofLongs(index)));
  }

  /// Returns the index of an existing member.
  long indexOf(byte[] name) {
    return names == 0
        ? find(name) / 2
        : Bytes.longAt(requireNonNull(parts.get(names, nameKey(name))), 0);
  }

  /// Sets a member's value and returns whether the member is new.
  boolean put(byte[] name, byte[] value) {
    if (names == 0) {
      return putInline(name, value);
    }
    byte[] key = nameKey(name);
    byte[] old =
        name == lastRead && parts.tuning().allows(Shortcut.RECENT_MEMBER)
            ? lastStored
            : parts.get(names, key);
    lastRead = null;
    if (old == null) {
      place(size++, name, value);
    } else {
      parts.put(names, key, Bytes.prefixed(value, Bytes.longAt(old, 0)));
    }
    return old == null;
  }

  private boolean putInline(byte[] name, byte[] value) {
    int at = find(name);
    inline =
        at < 0
            ? inline.splice(inline.size(), inline.size(), name, value)
            : inline.splice(at + 1, at + 2, value);
    size = inline.size() / 2;
    if (parts.tuning().exceeds(Threshold.INLINE_MEMBERS, size)
        || parts.tuning().exceeds(Threshold.INLINE_MEMBER_BYTES, inline.bytes().length)) {
      spill();
    }
    return at < 0;
  }

  /// Converts an inline map to the large form.
  void spill() {
    names = parts.newNumber();
    parts.newNumber();
    for (int i = 0; i < inline.size(); i += 2) {
      place(i / 2, inline.get(i), inline.get(i + 1));
    }
    inline = Packed.EMPTY;
  }

  private void place(long index, byte[] name, byte[] value) {
    parts.put(names, nameKey(name), Bytes.prefixed(value, index));
    parts.put(names + 1, Bytes.ofLongs(index), name);
  }

  /// Removes a member and returns whether it existed.
  boolean remove(byte[] name) {
    if (names == 0) {
      int at = find(name);
      if (at >= 0) {
        inline = inline.splice(at, at + 2);
        size--;
      }
      return at >= 0;
    }
    byte[] key = nameKey(name);
    byte[] old = parts.get(names, key);
    if (old == null) {
      return false;
    }
    long gap = Bytes.longAt(old, 0);
    assert gap < size : "member " + gap + " is in a map of " + size;
    if (gap != --size) {
      byte[] last = nameAt(size);
      place(gap, last, requireNonNull(get(last)));
    }
    lastRead = null;
    parts.delete(names, key);
    parts.delete(names + 1, Bytes.ofLongs(size));
    return true;
  }

  /// Visits names and values until the visitor returns false.
  void visit(BiPredicate<byte[], byte[]> visitor) {
    if (names != 0 && parts.tuning().exceeds(Threshold.INDEXED_MEMBERS, size)) {
      visitByName(Bytes.EMPTY, visitor);
      return;
    }
    visitByIndex(0, visitor);
  }

  /// See [Members#visitAfter].
  void visitAfter(byte @Nullable [] last, BiPredicate<byte[], byte[]> visitor) {
    if (names == 0) {
      visitByIndex(last == null ? 0 : (int) indexOf(last) + 1, visitor);
    } else {
      byte[] key = last == null ? null : nameKey(last);
      visitByName(key == null ? Bytes.EMPTY : Arrays.copyOf(key, key.length + 1), visitor);
    }
  }

  private void visitByIndex(int first, BiPredicate<byte[], byte[]> visitor) {
    for (int i = first; i < (int) size; i++) {
      byte[] name = nameAt(i);
      if (!visitor.test(name, names == 0 ? inline.get(2 * i + 1) : requireNonNull(get(name)))) {
        return;
      }
    }
  }

  List<byte[]> sortedNames(Allowance allowance) {
    List<byte[]> sorted = new ArrayList<>();
    visit((name, value) -> {
      allowance.charge((long) name.length + value.length);
      return sorted.add(name);
    });
    sorted.sort(Arrays::compareUnsigned);
    return sorted;
  }

  private void visitByName(byte[] from, BiPredicate<byte[], byte[]> visitor) {
    try (Scan scan = parts.scan(names, from)) {
      while (scan.next()) {
        byte[] key = Bytes.tail(scan.borrowKey(), Parts.PREFIX);
        ByteSlice stored = scan.borrowValue();
        byte[] name =
            key.length > NAME_BYTES_MAX
                ? nameAt(Bytes.longAt(stored.array(), stored.offset()))
                : key;
        if (!visitor.test(name, Bytes.tail(stored, Long.BYTES))) {
          return;
        }
      }
    }
  }

  /// Visits `count` names, or all of an inline map, and returns the next cursor, 0 at the end.
  ///
  /// Successive calls go from high indexes to low ones. Members move only downwards, so none that
  /// exists throughout is missed.
  long scan(long cursor, long count, Consumer<byte[]> visitor) {
    long end = names == 0 || cursor <= 0 ? size : Math.min(cursor, size);
    long start = names == 0 ? 0 : Math.max(0, end - count);
    for (long i = start; i < end; i++) {
      visitor.accept(nameAt(i));
    }
    return start;
  }

  private int find(byte[] name) {
    for (int i = 0; i < inline.size(); i += 2) {
      if (inline.compare(i, 0, name) == 0) {
        return i;
      }
    }
    return -1;
  }

  private static byte[] nameKey(byte[] name) {
    if (name.length <= NAME_BYTES_MAX) {
      return name;
    }
    byte[] key = Bytes.after(NAME_BYTES_MAX, Bytes.sha256(name));
    System.arraycopy(name, 0, key, 0, NAME_BYTES_MAX);
    return key;
  }
}

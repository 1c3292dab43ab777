package dev.varve.sql.type;

import static java.util.Objects.requireNonNull;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The values to which the codes of a [ColumnVector] refer. Entries need not be distinct or sorted.
///
/// Operators remember their results for each code while they see the same instance, so a source
/// should use one instance for as many batches as it can. Its contents must never change.
///
/// @threads safe
public final class Dictionary {
  private static final int[] NO_OFFSETS = {};
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /// Powers of 31, modulo 2 to the 32.
  private static final int[] POWERS =
      IntStream.iterate(1, power -> 31 * power).limit(Long.BYTES + 1).toArray();

  private final int size;

  /// The type of the entries that are kept as bytes.
  private final SqlType type;

  private final byte @Nullable [] utf8;
  private final int[] offsets;
  private int @Nullable [] hashes;
  private int longest;
  private long decodedBytes;

  /// Threads may race to create a string, which is harmless.
  private @Nullable Object @Nullable [] values;

  private Dictionary(
      SqlType type,
      int size,
      byte @Nullable [] utf8,
      int[] offsets,
      @Nullable Object @Nullable [] values) {
    this.type = type;
    this.size = size;
    this.utf8 = utf8;
    this.offsets = offsets;
    this.values = values;
  }

  /// Wraps values of any type with the layout `OBJECT`.
  public static Dictionary of(Object[] values) {
    return new Dictionary(SqlType.NULL, values.length, null, NO_OFFSETS, values);
  }

  /// Wraps strings that many rows refer to, and notes what operators would otherwise load them for.
  public static Dictionary ofStrings(Object[] texts) {
    Dictionary entries = of(texts);
    int[] hashes = new int[texts.length];
    for (int i = 0; i < texts.length; i++) {
      hashes[i] = texts[i].hashCode();
      entries.longest = Math.max(entries.longest, ((String) texts[i]).length());
    }
    entries.hashes = hashes;
    return entries;
  }

  /// Wraps `size` texts, of which number `i` lies from `offsets[i]` to `offsets[i + 1]`. A string
  /// is created only for an entry that is read.
  public static Dictionary ofUtf8(byte[] utf8, int[] offsets, int size) {
    return ofStored(SqlType.TEXT, utf8, offsets, size);
  }

  /// Like [#ofUtf8], for values of any type in the form of [ValueCodec#toBytes].
  public static Dictionary ofStored(SqlType type, byte[] bytes, int[] offsets, int size) {
    return new Dictionary(type, size, bytes, offsets, null);
  }

  /// Returns the number of entries.
  public int size() {
    return size;
  }

  /// Estimates the memory of the objects that [#get] has created.
  public long decodedBytes() {
    return decodedBytes;
  }

  /// Returns an entry.
  public Object get(int code) {
    @Nullable Object[] known = values;
    if (known == null) {
      known = new Object[size];
      values = known;
    }
    Object value = known[code];
    if (value == null) {
      value =
          ValueCodec.fromBytes(
              type, requireNonNull(utf8), offsets[code], offsets[code + 1] - offsets[code]);
      known[code] = value;
      decodedBytes += 40L + offsets[code + 1] - offsets[code];
    }
    return value;
  }

  /// Returns the `hashCode` of the string for an entry that is kept as UTF-8. ASCII text needs no
  /// string for that.
  public int textHash(int code) {
    byte[] bytes = requireNonNull(utf8);
    int end = offsets[code + 1];
    int at = offsets[code];
    int hash = 0;
    long all = 0;
    for (; at + Long.BYTES <= end; at += Long.BYTES) {
      long word = (long) WORDS.get(bytes, at);
      all |= word;
      hash = hash * POWERS[Long.BYTES] + hashOf(word);
    }
    if (at < end && at + Long.BYTES <= bytes.length) {
      // Leading zeros do not change a hash.
      long word = (long) WORDS.get(bytes, at) << (Long.SIZE - Byte.SIZE * (end - at));
      all |= word;
      hash = hash * POWERS[end - at] + hashOf(word);
      at = end;
    }
    for (; at < end; at++) {
      all |= bytes[at];
      hash = 31 * hash + bytes[at];
    }
    return (all & 0x8080808080808080L) == 0 ? hash : get(code).hashCode();
  }

  /// Combines neighbours into 16-bit lanes, and those into 32-bit lanes.
  private static int hashOf(long word) {
    long pairs = (word & 0x00FF00FF00FF00FFL) * 31 + ((word >>> 8) & 0x00FF00FF00FF00FFL);
    long fours = (pairs & 0x0000FFFF0000FFFFL) * 961 + ((pairs >>> 16) & 0x0000FFFF0000FFFFL);
    return (int) fours * (961 * 961) + (int) (fours >>> 32);
  }

  /// Returns the `hashCode` of each entry of [#ofStrings], or null for another dictionary.
  public int @Nullable [] hashes() {
    return hashes;
  }

  /// Returns the greatest length of an entry of [#ofStrings].
  public int longest() {
    return longest;
  }

  /// Returns whether an entry that is kept as UTF-8 equals some bytes.
  public boolean equalsBytes(int code, byte[] other, int from, int length) {
    byte[] bytes = requireNonNull(utf8);
    int start = offsets[code];
    if (offsets[code + 1] - start != length) {
      return false;
    }
    if (length == 0
        || length > 2 * Long.BYTES
        || start + Long.BYTES > bytes.length
        || from + Long.BYTES > other.length) {
      return Arrays.equals(bytes, start, start + length, other, from, from + length);
    }
    long head = (long) WORDS.get(bytes, start) ^ (long) WORDS.get(other, from);
    int rest = length - Long.BYTES;
    return rest <= 0
        ? head << (-Byte.SIZE * rest) == 0
        : head == 0
            && (long) WORDS.get(bytes, start + rest) == (long) WORDS.get(other, from + rest);
  }

  /// Returns the bytes of all entries, or null if they are not kept as UTF-8.
  public byte @Nullable [] utf8() {
    return type.definition() == SqlType.TEXT.definition() ? utf8 : null;
  }

  /// Returns the stored form of all entries, or null if they are objects.
  public byte @Nullable [] stored() {
    return utf8;
  }

  /// Returns the start of an entry in [#utf8], which is also the end of the one before.
  public int offset(int code) {
    return offsets[code];
  }

  /// Returns whether an entry equals a text. ASCII text needs no string for that.
  public boolean isText(int code, String text) {
    @Nullable Object[] known = values;
    byte[] bytes = utf8();
    if (bytes == null
        || (known != null && known[code] != null)
        || offsets[code + 1] - offsets[code] != text.length()) {
      return text.equals(get(code));
    }
    int differs = 0;
    for (int i = 0, start = offsets[code]; i < text.length(); i++) {
      differs |= bytes[start + i] ^ text.charAt(i);
    }
    return differs == 0;
  }
}

package dev.varve.engine.btree;

import dev.varve.codec.BlockCodec;
import dev.varve.codec.BlockCodecs;
import dev.varve.kv.Limits;
import dev.varve.kv.Varints;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The entries that one snapshot sees in a page, read in place from a reused buffer.
///
/// It handles only pages in which every key has a visible inline value. Other pages, including
/// malformed ones, are left to [PageReader].
///
/// @threads one at a time
/// @lifetime entries are valid until the next [#open]
final class PageView {
  private static final int BYTES_MAX = 64 << 10;
  private static final byte[] NONE = {};

  // The columns of `places`.
  private static final int SUFFIX = 0;
  private static final int SUFFIX_LENGTH = 1;
  private static final int VALUE = 2;
  private static final int VALUE_LENGTH = 3;
  private static final int COLUMNS = 4;

  private final long sequence;
  private byte[] plain = NONE;
  private byte[] prefix = NONE;
  private int[] places = {};
  private int keys;
  private int at;
  private int end;

  PageView(long sequence) {
    this.sequence = sequence;
  }

  /// Decodes the page of `length` bytes at `from`. Returns false if it cannot be read in place.
  boolean open(byte[] page, int from, int length) {
    int to = from + length;
    long size = length < 2 ? Varints.MALFORMED : Varints.read(page, from + 1, to);
    if (size < 1 || size > BYTES_MAX) {
      return false;
    }
    end = (int) size;
    if (plain.length < end) {
      plain = new byte[2 * Integer.highestOneBit(end)];
    }
    int data = from + 1 + Varints.size(size);
    BlockCodec codec = BlockCodecs.forReading(page[from]);
    return codec != null
        && codec.canHold(to - data, end)
        && codec.decompress(page, data, to - data, plain, 0, end)
        && (plain[0] & ~1) == 0
        && readHeader()
        && readEntries(plain[0] == 1);
  }

  private boolean readHeader() {
    at = 1;
    keys = length();
    int prefixLength = length();
    if (keys < 1 || keys > Short.MAX_VALUE || !skip(prefixLength)) {
      return false;
    }
    if (prefix.length != prefixLength) {
      prefix = new byte[prefixLength];
    }
    System.arraycopy(plain, at - prefixLength, prefix, 0, prefixLength);
    if (places.length < COLUMNS * keys) {
      places = Arrays.copyOf(places, 2 * COLUMNS * keys);
    }
    return true;
  }

  private boolean readEntries(boolean withSequences) {
    for (int place = 0; place < COLUMNS * keys; place += COLUMNS) {
      int suffixLength = length();
      int revisions = withSequences ? length() : 1;
      int keyLength = prefix.length + suffixLength;
      places[place + SUFFIX] = at;
      places[place + SUFFIX_LENGTH] = suffixLength;
      if (!skip(suffixLength)
          || keyLength < 1
          || keyLength > Limits.KEY_BYTES_MAX
          || !(withSequences ? readRevisions(place, revisions) : readValue(place))) {
        return false;
      }
    }
    return at == end;
  }

  private boolean readValue(int place) {
    int kind = length();
    places[place + VALUE] = at;
    places[place + VALUE_LENGTH] = kind >> 1;
    return (kind & 1) == 1 && skip(kind >> 1);
  }

  /** Reads the newest visible revision and skips the others. */
  private boolean readRevisions(int place, int revisions) {
    boolean found = false;
    for (int i = 0; i < revisions; i++) {
      long made = number();
      if (made < 0) {
        return false;
      }
      boolean visible = !found && made <= sequence;
      if (!(visible ? readValue(place) : skipValue())) {
        return false;
      }
      found |= visible;
    }
    return found;
  }

  private boolean skipValue() {
    int kind = length();
    return kind == 0 || ((kind & 1) == 1 && skip(kind >> 1));
  }

  private boolean skip(int bytes) {
    if (bytes < 0 || bytes > end - at) {
      return false;
    }
    at += bytes;
    return true;
  }

  /** Reads a number, or returns -1 if it is malformed or exceeds every length in a page. */
  private int length() {
    if (at + 1 < end) {
      int first = plain[at];
      if (first >= 0) {
        at++;
        return first;
      }
      int second = plain[at + 1];
      if (second > 0) {
        at += 2;
        return (first & 0x7F) | second << 7;
      }
    }
    long value = number();
    return value < 0 || value > 2 * BYTES_MAX ? -1 : (int) value;
  }

  private long number() {
    long value = Varints.read(plain, at, end);
    at += value < 0 ? 0 : Varints.size(value);
    return value;
  }

  /// Builds the leaf's entries for the cache, or returns null if the page has sequence numbers.
  @Nullable LeafEntries toEntries() {
    if (plain[0] != 0) {
      return null;
    }
    // A record's lengths take no more bytes than those in the page, and it adds a sequence number.
    long room = LeafEntries.roomFor(end + (long) keys * Long.BYTES, keys);
    LeafEntries entries = new LeafEntries(prefix.clone(), keys, (int) room);
    for (int rank = 0; rank < keys; rank++) {
      int suffix = suffix(rank);
      int length = suffixLength(rank);
      int record = entries.append(0, 0, plain, suffix, length, value(rank), valueLength(rank));
      entries.addLast(plain, suffix, length, record);
    }
    return entries;
  }

  int keys() {
    return keys;
  }

  /// Returns the bytes that all keys begin with.
  byte[] prefix() {
    return prefix;
  }

  /// Returns the array that holds the suffixes and values.
  byte[] array() {
    return plain;
  }

  int suffix(int rank) {
    return places[COLUMNS * rank + SUFFIX];
  }

  int suffixLength(int rank) {
    return places[COLUMNS * rank + SUFFIX_LENGTH];
  }

  int value(int rank) {
    return places[COLUMNS * rank + VALUE];
  }

  int valueLength(int rank) {
    return places[COLUMNS * rank + VALUE_LENGTH];
  }
}

package dev.varve.sql.type.hstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.Datum;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.ValueCodec;
import dev.varve.sql.type.WorkMeter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A value of `hstore`. It is kept in its stored form, so reading one key decodes no others. Pairs
/// are ordered by the length of the key in bytes, then by its bytes.
public final class Hstore implements Datum, Comparable<Hstore> {
  private static final byte VERSION = 1;
  private static final int HEADER = 1 + Integer.BYTES;

  /// The version, the number of pairs, a mark for each key and value, and their bytes. A mark is
  /// twice the offset at which a field ends, plus 1 for a null.
  private final byte[] bytes;

  private final ByteBuffer stored;

  Hstore(byte[] bytes) {
    if (bytes[0] != VERSION) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "an hstore has the format " + bytes[0] + ", which needs a newer release");
    }
    this.bytes = bytes;
    stored = ValueCodec.stored(bytes, 0, bytes.length);
  }

  /// Collects pairs in any order. The first value of a key counts.
  public static final class Builder {
    private static final int PAIR_BYTES = 96;

    @SuppressWarnings("ArrayRecordComponent") // Pairs are never compared.
    private record Pair(byte[] key, byte @Nullable [] value) {}

    private static final Comparator<Pair> ORDER =
        Comparator.<Pair>comparingInt(pair -> pair.key.length)
            .thenComparing(Pair::key, Arrays::compareUnsigned);

    private final List<Pair> pairs = new ArrayList<>();
    private final TypeContext context;
    private long size = HEADER;

    /// Creates an empty builder that charges its memory to a context.
    public Builder(TypeContext context) {
      this.context = context;
    }

    /// Adds a pair, or throws if the key is null.
    public Builder put(@Nullable String key, @Nullable String value) {
      if (key == null) {
        throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "an hstore key must not be null");
      }
      return add(ValueCodec.utf8(key), value == null ? null : ValueCodec.utf8(value));
    }

    /// Adds a pair of another value.
    public Builder copy(Hstore source, int pair) {
      return add(requireNonNull(source.field(2 * pair)), source.field(2 * pair + 1));
    }

    /// Adds all pairs of another value.
    public Builder copyAll(Hstore source) {
      for (int i = 0; i < source.size(); i++) {
        copy(source, i);
      }
      return this;
    }

    private Builder add(byte[] key, byte @Nullable [] value) {
      pairs.add(new Pair(key, value));
      size += bytes(pairs.getLast());
      context.chargeScratch(2 * size + (long) PAIR_BYTES * pairs.size());
      WorkMeter.spend(WorkMeter.ITEM);
      return this;
    }

    private static long bytes(Pair pair) {
      return 2L * Integer.BYTES + pair.key.length + (pair.value == null ? 0 : pair.value.length);
    }

    /// Returns the value.
    public Hstore build() {
      pairs.sort(ORDER);
      List<Pair> distinct = new ArrayList<>(pairs.size());
      long total = HEADER;
      for (Pair pair : pairs) {
        if (distinct.isEmpty() || !Arrays.equals(distinct.getLast().key, pair.key)) {
          distinct.add(pair);
          total += bytes(pair);
        }
      }
      if (total > SqlType.VALUE_BYTES_MAX) {
        throw new SqlException(
            SqlState.PROGRAM_LIMIT_EXCEEDED,
            "the hstore would exceed the limit of 64 MiB for one value");
      }
      byte[] bytes = new byte[(int) total];
      ByteBuffer out =
          ValueCodec.stored(bytes, 0, bytes.length).put(VERSION).putInt(distinct.size());
      int data = HEADER + 2 * Integer.BYTES * distinct.size();
      int end = 0;
      for (Pair pair : distinct) {
        out.put(data + end, pair.key);
        end += pair.key.length;
        out.putInt(2 * end);
        if (pair.value != null) {
          out.put(data + end, pair.value);
          end += pair.value.length;
        }
        out.putInt(2 * end + (pair.value == null ? 1 : 0));
      }
      return new Hstore(bytes);
    }
  }

  /// Converts a map. Its keys and values become text by their `toString`.
  public static Hstore of(Map<?, ?> map) {
    Builder pairs = new Builder(TypeContext.DEFAULT);
    map.forEach(
        (key, value) ->
            pairs.put(
                key == null ? null : key.toString(), value == null ? null : value.toString()));
    return pairs.build();
  }

  /// Returns the pairs in a new map.
  public Map<String, @Nullable String> toMap() {
    Map<String, @Nullable String> map = new LinkedHashMap<>();
    for (int i = 0; i < size(); i++) {
      map.put(key(i), value(i));
    }
    return map;
  }

  /// Returns the number of pairs.
  public int size() {
    return stored.getInt(1);
  }

  /// Returns the key of a pair.
  public String key(int pair) {
    return text(2 * pair);
  }

  /// Returns the value of a pair.
  public @Nullable String value(int pair) {
    return isNull(2 * pair + 1) ? null : text(2 * pair + 1);
  }

  /// Returns the position of the pair with a key, or -1.
  public int find(String key) {
    byte[] wanted = ValueCodec.utf8(key);
    int low = 0;
    int high = size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int start = start(2 * middle);
      int end = start(2 * middle + 1);
      int order =
          end - start != wanted.length
              ? end - start - wanted.length
              : Arrays.compareUnsigned(bytes(), start, end, wanted, 0, wanted.length);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  /// Returns the value of a key, or null if it is null or absent.
  public @Nullable String get(String key) {
    int pair = find(key);
    return pair < 0 ? null : value(pair);
  }

  /// Returns whether this has a pair of another value, with the same key and value.
  public boolean hasPair(Hstore other, int pair) {
    int own = find(other.key(pair));
    return own >= 0 && Arrays.equals(field(2 * own + 1), other.field(2 * pair + 1));
  }

  byte[] bytes() {
    return bytes;
  }

  private int mark(int field) {
    return stored.getInt(HEADER + Integer.BYTES * field);
  }

  private boolean isNull(int field) {
    return (mark(field) & 1) != 0;
  }

  private int start(int field) {
    return HEADER + 2 * Integer.BYTES * size() + (field == 0 ? 0 : mark(field - 1) >>> 1);
  }

  private String text(int field) {
    return new String(bytes(), start(field), start(field + 1) - start(field), UTF_8);
  }

  /// Returns the UTF-8 of a key, at an even position, or of its value.
  byte @Nullable [] field(int field) {
    return isNull(field) ? null : Arrays.copyOfRange(bytes(), start(field), start(field + 1));
  }

  /// Compares the joined keys and values, then the number of pairs, then the marks.
  @Override
  public int compareTo(Hstore other) {
    int order =
        Arrays.compareUnsigned(
            bytes(), start(0), bytes().length, other.bytes(), other.start(0), other.bytes().length);
    order = order != 0 ? order : Integer.compare(size(), other.size());
    for (int i = 0; order == 0 && i < 2 * size(); i++) {
      order = Integer.compare(mark(i), other.mark(i));
    }
    return order;
  }

  void writeKey(KeyWriter key) {
    key.writeBytes(Arrays.copyOfRange(bytes(), start(0), bytes().length));
    key.writeInt(size());
    for (int i = 0; i < 2 * size(); i++) {
      key.writeInt(mark(i));
    }
  }

  @Override
  public SqlType type() {
    return HstoreType.HSTORE;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Hstore that && Arrays.equals(bytes(), that.bytes());
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes());
  }

  @Override
  public String toString() {
    return HstoreText.write(this);
  }
}

package dev.varve.sql.type.json;

import dev.varve.sql.type.JsonValue;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.WorkMeter;
import java.util.Arrays;
import java.util.stream.IntStream;

/// Collects the elements of a `jsonb` array, or the members of an object.
public final class JsonbBuilder {
  private final boolean object;
  private byte[] data = new byte[32];
  private int[] ends = new int[4];
  private int count;
  private boolean sorted = true;

  private JsonbBuilder(boolean object) {
    this.object = object;
  }

  /// Starts an array.
  public static JsonbBuilder array() {
    return new JsonbBuilder(false);
  }

  /// Starts an object.
  public static JsonbBuilder object() {
    return new JsonbBuilder(true);
  }

  /// Starts a container of the same kind as another.
  public static JsonbBuilder like(Jsonb container) {
    return new JsonbBuilder(container.shape() == JsonValue.Shape.OBJECT);
  }

  /// Estimates the memory that the contents so far need until they are built.
  public long memoryBytes() {
    return 3L * byteSize() + 16L * count;
  }

  private int byteSize() {
    return startOf(count);
  }

  /// Adds a range of the elements or members of a container of the same kind.
  public JsonbBuilder copy(Jsonb container, int from, int to) {
    for (int i = from; i < to; i++) {
      if (object) {
        put(container.key(i), container.value(i));
      } else {
        add(container.value(i));
      }
    }
    return this;
  }

  /// Appends an element.
  public JsonbBuilder add(Jsonb value) {
    WorkMeter.spend(32L + value.byteSize());
    int at = byteSize();
    int end = at + value.byteSize();
    if (end > SqlType.VALUE_BYTES_MAX) {
      throw JsonText.tooLarge();
    }
    if (end > data.length) {
      data = Arrays.copyOf(data, Math.max(end, at + at / 2));
    }
    if (count == ends.length) {
      ends = Arrays.copyOf(ends, 2 * count);
    }
    System.arraycopy(value.bytes, value.start, data, at, value.byteSize());
    ends[count++] = end;
    return this;
  }

  /// Adds a member, which replaces an earlier one with the same key.
  public JsonbBuilder put(Jsonb key, Jsonb value) {
    sorted = sorted && (count == 0 || Jsonb.compareKeys(child(count - 2), key) < 0);
    return add(key).add(value);
  }

  /// Like [#put(Jsonb, Jsonb)].
  public JsonbBuilder put(String key, Jsonb value) {
    return put(Jsonb.of(key), value);
  }

  private int startOf(int index) {
    return index == 0 ? 0 : ends[index - 1];
  }

  private Jsonb child(int index) {
    return new Jsonb(data, startOf(index), ends[index]);
  }

  /// Returns the array or object. The builder remains usable.
  public Jsonb build() {
    if (!sorted) {
      return inKeyOrder().build();
    }
    int size = byteSize();
    int width = size < 1 << 8 ? 1 : size < 1 << 16 ? 2 : 4;
    int header = 1 + width * (count + 1);
    if ((long) header + size > SqlType.VALUE_BYTES_MAX) {
      throw JsonText.tooLarge();
    }
    byte[] bytes = new byte[header + size];
    bytes[0] = (byte) (width << 4 | (object ? Jsonb.OBJECT_TAG : Jsonb.ARRAY_TAG));
    for (int i = 0; i <= count; i++) {
      int number = i == 0 ? count : ends[i - 1];
      for (int b = 0; b < width; b++) {
        bytes[(i + 1) * width - b] = (byte) (number >> (8 * b));
      }
    }
    System.arraycopy(data, 0, bytes, header, size);
    return new Jsonb(bytes, 0, bytes.length);
  }

  private JsonbBuilder inKeyOrder() {
    Integer[] keys = IntStream.range(0, count / 2).mapToObj(i -> 2 * i).toArray(Integer[]::new);
    Arrays.sort(
        keys,
        (a, b) -> {
          WorkMeter.spend(32);
          return Jsonb.compareKeys(child(a), child(b));
        });
    JsonbBuilder ordered = object();
    for (int i = 0; i < keys.length; i++) {
      Jsonb key = child(keys[i]);
      if (i + 1 == keys.length || Jsonb.compareKeys(key, child(keys[i + 1])) != 0) {
        ordered.add(key).add(child(keys[i] + 1));
      }
    }
    return ordered;
  }
}

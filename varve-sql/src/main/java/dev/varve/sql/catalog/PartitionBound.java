package dev.varve.sql.catalog;

import dev.varve.sql.type.ValueCodec;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The place of a partition in its parent. A default partition has neither values nor a modulus.
///
/// @param values the [encoded][#encode] values of a list, or the lower bound of a range
/// @param to the upper bound of a range, which it excludes
/// @param indexes the id of the parent's index for each index that belongs to one
public record PartitionBound(
    int parent,
    List<String> values,
    List<String> to,
    int modulus,
    int remainder,
    Map<Integer, Integer> indexes) {
  /// The bounds of a range that lie outside all values.
  public enum Limit {
    MINVALUE,
    MAXVALUE
  }

  private static final String NULL = "NULL";

  /// Returns whether this takes the rows that no other partition does.
  public boolean isDefault() {
    return values.isEmpty() && modulus == 0;
  }

  /// Encodes a value or a [Limit]. Unlike its text, the result survives the renaming of a label.
  public static String encode(@Nullable Object value) {
    return value == null
        ? NULL
        : value instanceof Limit limit
            ? limit.name()
            : HexFormat.of().formatHex(ValueCodec.toBytes(value));
  }

  /// Decodes [#values] or [#to].
  public static @Nullable Object[] decode(List<String> encoded, PartitionKey key) {
    @Nullable Object[] decoded = new Object[encoded.size()];
    for (int i = 0; i < decoded.length; i++) {
      String text = encoded.get(i);
      if (text.startsWith("M")) {
        decoded[i] = Limit.valueOf(text);
      } else if (!text.equals(NULL)) {
        byte[] bytes = HexFormat.of().parseHex(text);
        decoded[i] =
            ValueCodec.fromBytes(
                key.parts().get(i % key.parts().size()).type(), bytes, 0, bytes.length);
      }
    }
    return decoded;
  }

  /// Returns a copy in which an index belongs to one of the parent, or to none if that is null.
  public PartitionBound withIndex(int index, @Nullable Integer parentIndex) {
    Map<Integer, Integer> changed = new TreeMap<>(indexes);
    changed.compute(index, (_, _) -> parentIndex);
    return new PartitionBound(parent, values, to, modulus, remainder, changed);
  }

  void write(TaggedRecord.Writer out) {
    out.id(1, parent)
        .texts(2, values)
        .texts(3, to)
        .number(4, modulus)
        .number(5, remainder)
        .records(6, indexes.entrySet(), (o, e) -> o.id(1, e.getKey()).id(2, e.getValue()));
  }

  static PartitionBound read(TaggedRecord.Reader in) {
    return new PartitionBound(
        in.integer(1),
        in.texts(2),
        in.texts(3),
        in.integer(4),
        in.integer(5),
        EntryCodec.map(in.records(6, e -> Map.entry(e.integer(1), e.integer(2)))));
  }
}

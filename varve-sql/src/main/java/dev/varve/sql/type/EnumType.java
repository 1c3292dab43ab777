package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A user-defined enum, with values of the class [EnumValue]. Ranks are fractions that never
/// change, so adding or renaming a label rewrites no row and no index.
public final class EnumType extends DataType {
  /// The maximum length of a label in bytes.
  public static final int LABEL_BYTES_MAX = 63;

  private final Map<BigDecimal, EnumValue> byRank = new TreeMap<>();
  private final Map<String, EnumValue> byLabel = new HashMap<>();

  /// Creates a version of an enum.
  ///
  /// @param sqlName as written in SQL, quoted where needed
  /// @param ranks the rank of each label
  public EnumType(Identity identity, String sqlName, Map<String, BigDecimal> ranks) {
    super(identity, sqlName);
    ranks.forEach(
        (label, rank) -> {
          EnumValue value = new EnumValue(this, rank, label);
          byRank.put(rank, value);
          byLabel.put(label, value);
        });
  }

  /// Returns the labels in order.
  public List<EnumValue> values() {
    return List.copyOf(byRank.values());
  }

  /// Returns a rank for a new label between two others; null stands for an end of the order.
  public static BigDecimal rankBetween(@Nullable EnumValue before, @Nullable EnumValue after) {
    if (after == null) {
      return before == null ? BigDecimal.ONE : before.rank().add(BigDecimal.ONE);
    }
    return before == null
        ? after.rank().subtract(BigDecimal.ONE)
        : before.rank().add(after.rank()).divide(BigDecimal.TWO);
  }

  /// Replaces a value of another version of this enum, whose label may have been renamed.
  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    return byRank.getOrDefault(rank(value), (EnumValue) value);
  }

  private static BigDecimal rank(Object value) {
    return ((EnumValue) value).rank();
  }

  @Override
  public int compare(Object a, Object b) {
    return rank(a).compareTo(rank(b));
  }

  @Override
  public Object hashKey(Object value) {
    return rank(value);
  }

  @Override
  public long memoryBytes(Object value) {
    return 0;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    EnumValue value = byLabel.get(text);
    if (value == null) {
      throw new SqlException(
          SqlState.INVALID_TEXT_REPRESENTATION,
          "invalid input value for enum "
              + this
              + ": "
              + Values.quoteInput(text)
              + Names.suggest(text, byLabel.keySet()));
    }
    return value;
  }

  @Override
  public byte[] toBytes(Object value) {
    return ValueCodec.toBytes(rank(value));
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    BigDecimal rank = (BigDecimal) ValueCodec.fromBytes(SqlType.DECIMAL, bytes, offset, length);
    EnumValue value = byRank.get(rank);
    if (value == null) {
      throw new SqlException(
          SqlState.DATA_CORRUPTED, "enum " + this + " has no label of rank " + rank);
    }
    return value;
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeDecimal(rank(value));
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.VARCHAR, String.class, LABEL_BYTES_MAX);
  }
}

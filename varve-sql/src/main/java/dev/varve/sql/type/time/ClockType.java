package dev.varve.sql.type.time;

import dev.varve.sql.type.LongType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.TypeContext;
import java.util.List;

/// A time or timestamp type, whose modifier is the number of decimal places of its seconds. With
/// one, the [SqlType] has a precision of 1 and those places as its scale.
abstract class ClockType extends LongType {
  private final String word;
  private final boolean zoned;

  ClockType(Kind kind, Identity identity, String... names) {
    super(kind, identity, names);
    zoned = identity.name().endsWith("tz");
    word = identity.name().replace("tz", "");
  }

  /// Rounds a value to fewer than six decimal places.
  abstract Object round(Object value, int digits);

  @Override
  public final SqlType modified(List<Integer> arguments) {
    return withModifier(Math.min(6, onlyModifier(arguments, "precision", 0, Integer.MAX_VALUE)));
  }

  @Override
  public final int modifier(SqlType type) {
    return type.precision() == 0 ? -1 : type.scale();
  }

  @Override
  public final SqlType withModifier(int modifier) {
    return type().with(1, modifier);
  }

  @Override
  public final String declaration(SqlType type) {
    return name(type) + places(type);
  }

  @Override
  public final String standardName(SqlType type) {
    return word + places(type) + (zoned ? " with" : " without") + " time zone";
  }

  private static String places(SqlType type) {
    return type.precision() == 0 ? "" : "(" + type.scale() + ")";
  }

  @Override
  public final Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    return type.precision() == 0 || type.scale() == 6 ? value : round(value, type.scale());
  }
}

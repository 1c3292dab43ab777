package dev.varve.sql.type.jsonpath;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.JsonValue.Shape;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.WorkMeter;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.temporal.Temporal;
import java.util.List;

/// The methods that convert one item.
final class PathMethods {
  private PathMethods() {}

  static Jsonb toJsonb(Object item) {
    return item instanceof Temporal time ? Jsonb.of(PathTimes.text(time)) : (Jsonb) item;
  }

  static String typeName(Object item) {
    return item instanceof Temporal time
        ? PathTimes.typeName(time)
        : ((Jsonb) item).shape().sqlName();
  }

  static Object apply(PathExpr.Method method, Object item, JsonPath.Host host) {
    WorkMeter.spendOn(item);
    String name = method.name();
    if (name.startsWith("date") || name.startsWith("time")) {
      return PathTimes.convert(method, item, host);
    }
    Jsonb json = toJsonb(item);
    if (!json.shape().isScalar()
        || json.shape() == Shape.NULL
        || (item instanceof Temporal && !name.equals("string"))) {
      throw unfit(name);
    }
    return switch (name) {
      case "string" -> json.shape() == Shape.STRING ? json : Jsonb.of(json.toString());
      case "boolean" ->
          json.shape() == Shape.NUMBER
              ? Jsonb.of((Long) cast(name, json.toString(), SqlType.INTEGER) != 0)
              : Jsonb.of((Boolean) cast(name, String.valueOf(json.unquoted()), SqlType.BOOLEAN));
      default -> Jsonb.of(number(method, json));
    };
  }

  private static BigDecimal number(PathExpr.Method method, Jsonb json) {
    String name = method.name();
    boolean converts = !List.of("abs", "floor", "ceiling").contains(name);
    if (json.shape() != Shape.NUMBER && !(converts && json.shape() == Shape.STRING)) {
      throw unfit(name);
    }
    Object value = json.shape() == Shape.NUMBER ? json.number() : json.string();
    return switch (name) {
      case "abs" -> json.number().abs();
      case "floor" -> json.number().setScale(0, RoundingMode.FLOOR);
      case "ceiling" -> json.number().setScale(0, RoundingMode.CEILING);
      case "integer" -> BigDecimal.valueOf((Long) cast(name, value, SqlType.INTEGER));
      case "bigint" -> BigDecimal.valueOf((Long) cast(name, value, SqlType.BIGINT));
      case "double" -> {
        if (!(cast(name, value, SqlType.DOUBLE) instanceof Double d) || !Double.isFinite(d)) {
          throw unfit(name);
        }
        yield value instanceof BigDecimal exact
            ? exact
            : BigDecimal.valueOf(d).round(new MathContext(15)).stripTrailingZeros();
      }
      default -> {
        if (!(cast(name, value, decimalType(method.arguments())) instanceof BigDecimal decimal)
            || !Decimals.isFinite(decimal)) {
          throw unfit(name);
        }
        yield decimal;
      }
    };
  }

  private static SqlType decimalType(List<Jsonb> modifiers) {
    return SqlType.named(
        "numeric",
        modifiers.stream()
            .map(each -> ((Long) cast("decimal", each.number(), SqlType.INTEGER)).intValue())
            .toList());
  }

  private static Object cast(String method, Object value, SqlType type) {
    try {
      return Casts.convert(value, type);
    } catch (SqlException _) {

      throw unfit(method);
    }
  }

  private static PathFailure unfit(String method) {
    return new PathFailure(
        SqlState.NON_NUMERIC_SQL_JSON_ITEM, "jsonpath: ." + method + "() cannot convert the item");
  }
}

package dev.varve.sql.plan.typing;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Routine;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.range.RangeType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The types for which the placeholders in a routine's signature stand in one call.
public final class Polymorphism {
  private SqlType element = SqlType.NULL;
  private SqlType compatible = SqlType.NULL;

  /// The range type of the arguments, by whether their placeholder is `anycompatible`.
  private final Map<Boolean, RangeType> ranges = new HashMap<>();

  private final List<SqlType> seen = new ArrayList<>();

  /// The collation of the call's arguments, which all its text parameters and its result take.
  private @Nullable Collation collation;

  /// A body in SQL-standard form was bound when it was created, and keeps those collations.
  public void collate(Routine routine, List<SqlType> arguments) {
    collation = routine.body() instanceof Routine.Statements ? null : Collation.among(arguments);
  }

  /// Returns whether a type is a placeholder, such as `anyelement`.
  public static boolean isPlaceholder(SqlType type) {
    return type.definition() instanceof PseudoType && !PseudoType.isTrigger(type);
  }

  /// Returns whether a placeholder is one of the `anycompatible` family.
  public static boolean isCompatible(SqlType placeholder) {
    return placeholder.definition().identity().name().startsWith("anycompatible");
  }

  private static boolean isArray(SqlType placeholder) {
    return placeholder.equals(PseudoType.ANY_ARRAY)
        || placeholder.equals(PseudoType.ANY_COMPATIBLE_ARRAY);
  }

  private static boolean isRange(SqlType placeholder) {
    return placeholder.equals(PseudoType.ANY_RANGE)
        || placeholder.equals(PseudoType.ANY_COMPATIBLE_RANGE)
        || isMultirange(placeholder);
  }

  private static boolean isMultirange(SqlType placeholder) {
    return placeholder.equals(PseudoType.ANY_MULTIRANGE)
        || placeholder.equals(PseudoType.ANY_COMPATIBLE_MULTIRANGE);
  }

  private boolean addRange(SqlType placeholder, SqlType given) {
    RangeType range = RangeType.of(given);
    return range != null
        && isMultirange(placeholder) != (given.definition() instanceof RangeType)
        && ranges.computeIfAbsent(isCompatible(placeholder), _ -> range).equals(range);
  }

  public static boolean isUnknown(SqlType type) {
    return type.kind() == SqlType.Kind.NULL || type.equals(PseudoType.LITERAL);
  }

  /// Takes the type of an argument, and returns whether it agrees with the earlier ones.
  public boolean add(SqlType placeholder, SqlType given) {
    seen.add(placeholder);
    if (!isUnknown(given)) {
      if ((isArray(placeholder) && !given.isArray())
          || (isRange(placeholder) && !addRange(placeholder, given))) {
        return false;
      }
      SqlType part =
          isArray(placeholder)
              ? given.element()
              : isRange(placeholder) ? requireNonNull(RangeType.of(given)).element() : given;
      part = part.domain() == null ? part.unconstrained() : part;
      SqlType known = isCompatible(placeholder) ? compatible : element;
      SqlType merged =
          known.kind() == SqlType.Kind.NULL
              ? part
              : isCompatible(placeholder)
                  ? SqlType.unified(known, part)
                  : known.isSame(part) ? known : null;
      if (merged == null) {
        return false;
      }
      compatible = isCompatible(placeholder) ? merged : compatible;
      element = isCompatible(placeholder) ? element : merged;
    }
    return !(element.isArray()
            && (seen.contains(PseudoType.ANY_NON_ARRAY) || seen.contains(PseudoType.ANY_ARRAY)))
        && !(compatible.isArray() && seen.contains(PseudoType.ANY_COMPATIBLE_NON_ARRAY))
        && !(seen.contains(PseudoType.ANY_ENUM)
            && !isUnknown(element)
            && !(element.definition() instanceof EnumType));
  }

  /// Replaces a placeholder, and gives text the call's collation.
  public SqlType resolve(SqlType type) {
    if (!isPlaceholder(type)) {
      return Collation.inherited(type, collation);
    }
    SqlType part =
        !isCompatible(type) ? element : isUnknown(compatible) ? SqlType.TEXT : compatible;
    if (isUnknown(part)) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH,
          "could not determine polymorphic type because input has type unknown");
    }
    if (isRange(type)) {
      return Stream.concat(
              Stream.ofNullable(ranges.get(isCompatible(type))), RangeType.ALL.stream())
          .filter(range -> range.element().isSame(part))
          .map(range -> isMultirange(type) ? range.multirange().type() : range.type())
          .findFirst()
          .orElseThrow(
              () ->
                  new SqlException(
                      SqlState.DATATYPE_MISMATCH, "there is no range type for " + part));
    }
    if (isArray(type) && part.isArray()) {
      throw new SqlException(SqlState.UNDEFINED_OBJECT, "there is no array type for " + part);
    }
    return isArray(type) ? part.array() : part;
  }

  /// Returns the type of one element of a `VARIADIC` parameter.
  public static SqlType elementOf(SqlType variadic) {
    return !isPlaceholder(variadic)
        ? variadic.element()
        : isCompatible(variadic) ? PseudoType.ANY_COMPATIBLE : PseudoType.ANY_ELEMENT;
  }
}

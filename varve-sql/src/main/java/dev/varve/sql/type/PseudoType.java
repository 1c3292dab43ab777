package dev.varve.sql.type;

import dev.varve.sql.identity.Identity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A placeholder in a function's signature. It has no values.
public final class PseudoType extends DataType {
  /// Any type. A call's arguments for it and the elements of [#ANY_ARRAY] take their common type.
  public static final SqlType ANY_ELEMENT = new PseudoType("anyelement", 2283).type();

  /// An array of [#ANY_ELEMENT].
  public static final SqlType ANY_ARRAY = new PseudoType("anyarray", 2277).type();

  /// An [#ANY_ELEMENT] that is not an array.
  public static final SqlType ANY_NON_ARRAY = new PseudoType("anynonarray", 2776).type();

  /// An [#ANY_ELEMENT] that is an enum.
  public static final SqlType ANY_ENUM = new PseudoType("anyenum", 3500).type();

  /// In a user's routine, any type. A call's arguments for it take their common type.
  public static final SqlType ANY_COMPATIBLE = new PseudoType("anycompatible", 5077).type();

  /// An array of [#ANY_COMPATIBLE].
  public static final SqlType ANY_COMPATIBLE_ARRAY =
      new PseudoType("anycompatiblearray", 5078).type();

  /// An [#ANY_COMPATIBLE] that is not an array.
  public static final SqlType ANY_COMPATIBLE_NON_ARRAY =
      new PseudoType("anycompatiblenonarray", 5079).type();

  /// The result of a trigger function.
  public static final SqlType TRIGGER = new PseudoType("trigger", 2279).type();

  /// The result of an event trigger's function.
  public static final SqlType EVENT_TRIGGER = new PseudoType("event_trigger", 3838).type();

  /// A range of [#ANY_ELEMENT].
  public static final SqlType ANY_RANGE = new PseudoType("anyrange", 3831).type();

  /// A range of [#ANY_COMPATIBLE].
  public static final SqlType ANY_COMPATIBLE_RANGE =
      new PseudoType("anycompatiblerange", 5080).type();

  /// A multirange of [#ANY_ELEMENT].
  public static final SqlType ANY_MULTIRANGE = new PseudoType("anymultirange", 4537).type();

  /// A multirange of [#ANY_COMPATIBLE].
  public static final SqlType ANY_COMPATIBLE_MULTIRANGE =
      new PseudoType("anycompatiblemultirange", 4538).type();

  /// The placeholders that only users' routines have.
  public static final List<SqlType> IN_SIGNATURES =
      List.of(
          ANY_COMPATIBLE,
          ANY_COMPATIBLE_ARRAY,
          ANY_COMPATIBLE_NON_ARRAY,
          ANY_COMPATIBLE_RANGE,
          ANY_RANGE,
          ANY_MULTIRANGE,
          ANY_COMPATIBLE_MULTIRANGE,
          TRIGGER,
          EVENT_TRIGGER);

  /// Stands for a quoted literal among the argument types of a call.
  public static final SqlType LITERAL = new PseudoType("unknown", 0).type();

  private PseudoType(String name, int oid) {
    super(new Identity(name, oid, 0, -1));
  }

  /// Returns whether only a trigger of either kind can call a function with this result.
  public static boolean isTrigger(SqlType type) {
    return type.equals(TRIGGER) || type.equals(EVENT_TRIGGER);
  }

  /// Returns the placeholder with this name, or null.
  public static @Nullable SqlType named(String name) {
    return switch (name) {
      case "anyelement" -> ANY_ELEMENT;
      case "anyarray" -> ANY_ARRAY;
      case "anynonarray" -> ANY_NON_ARRAY;
      case "anyenum" -> ANY_ENUM;
      default -> null;
    };
  }

  /// Returns the type with this name that only a routine's signature can have, or null.
  public static @Nullable SqlType ofSignature(String name) {
    return name.equals("void")
        ? RoutineType.VOID
        : IN_SIGNATURES.stream()
            .filter(type -> type.name().equals(name))
            .findAny()
            .orElse(named(name));
  }

  @Override
  public Object parse(String text, TypeContext context) {
    throw hasNoValues();
  }

  @Override
  public byte[] toBytes(Object value) {
    throw hasNoValues();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    throw hasNoValues();
  }

  private SqlException hasNoValues() {
    return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "type " + this + " has no values");
  }
}

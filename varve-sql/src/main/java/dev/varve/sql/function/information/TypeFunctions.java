package dev.varve.sql.function.information;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;

import dev.varve.sql.catalog.Enumeration;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.CatalogNames;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.EnumValue;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Strict;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The functions on enums, and those that look up an object by its name.
final class TypeFunctions {
  private TypeFunctions() {}

  static void addTo(Builtins table) {
    table.add(
        "enum_first(anyenum) anyenum", a -> usable(a, labels(a).getFirst()), ACCEPTS_NULL, STABLE);
    table.add(
        "enum_last(anyenum) anyenum", a -> usable(a, labels(a).getLast()), ACCEPTS_NULL, STABLE);
    table.add("enum_range(anyenum) anyarray", a -> range(a, null, null), ACCEPTS_NULL, STABLE);
    table.add(
        "enum_range(anyenum, anyenum) anyarray",
        a -> range(a, a.values()[0], a.values()[1]),
        ACCEPTS_NULL,
        STABLE);
    table.add("format_type(bigint, bigint) text", TypeFunctions::format, ACCEPTS_NULL, STABLE);
    table.add(
        "pg_typeof(any) regtype",
        a -> ObjectIdType.REGTYPE.of(typeOid(a.types().getFirst()), a.context()),
        ACCEPTS_NULL,
        STABLE);
    for (ObjectIdType kind :
        List.of(
            ObjectIdType.REGCLASS,
            ObjectIdType.REGCOLLATION,
            ObjectIdType.REGNAMESPACE,
            ObjectIdType.REGOPER,
            ObjectIdType.REGOPERATOR,
            ObjectIdType.REGPROC,
            ObjectIdType.REGPROCEDURE,
            ObjectIdType.REGROLE,
            ObjectIdType.REGTYPE)) {
      String name = kind.identity().name();
      table.add(name + "(text) " + name, a -> kind.parse(a.text(0), a.context()), STABLE);
      table.add(name + "(bigint) " + name, a -> kind.of(a.integer(0), a.context()), STABLE);
      table.add("to_" + name + "(text) " + name, a -> find(kind, a), STABLE);
    }
  }

  private static int typeOid(SqlType type) {
    return type.kind() == SqlType.Kind.NULL
        ? type.definition().identity().oid()
        : PgType.of(type).oid();
  }

  private static List<EnumValue> labels(Arguments a) {
    List<EnumValue> labels = ((EnumType) a.resultType().definition()).values();
    if (labels.isEmpty()) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "enum " + a.resultType() + " has no labels");
    }
    return labels;
  }

  private static EnumValue usable(Arguments a, EnumValue label) {
    if (Strict.isOn()) {
      Enumeration.requireCommitted(a.context().schema(), label);
    }
    return label;
  }

  private static Object range(Arguments a, @Nullable Object from, @Nullable Object to) {
    EnumType type = (EnumType) a.resultType().element().definition();
    return ArrayValue.of(
        type.type(),
        type.values().stream()
            .filter(label -> from == null || type.compare(label, from) >= 0)
            .filter(label -> to == null || type.compare(label, to) <= 0)
            .map(label -> usable(a, label))
            .toArray());
  }

  private static @Nullable Object format(Arguments a) {
    if (a.values()[0] == null) {
      return null;
    }
    long modifier = a.values()[1] == null ? -2 : a.integer(1);
    return Objects.requireNonNullElse(
        new CatalogNames(a.context().schema()).typeName(a.integer(0), modifier),
        a.integer(0) == 0 ? "-" : "???");
  }

  private static @Nullable Object find(ObjectIdType kind, Arguments a) {
    try {
      return kind.parse(a.text(0), a.context());
    } catch (SqlException e) {
      if (e.state() == SqlState.INSUFFICIENT_PRIVILEGE
          || (e.state() == SqlState.SYNTAX_ERROR && kind.equals(ObjectIdType.REGTYPE))) {
        throw e;
      }
      return null;
    }
  }
}

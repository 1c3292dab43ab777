package dev.varve.sql.function.information;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;

import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.CatalogNames;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.TypeName;
import dev.varve.sql.type.BitType;
import dev.varve.sql.type.CharType;
import dev.varve.sql.type.ObjectId;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.UnsignedType;
import dev.varve.sql.type.time.TimeArithmetic;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The functions on which the views of `information_schema` are built. Most take a type's
/// identifier and its modifier.
final class TypeModifierFunctions {
  private static final long UNBOUNDED_OCTETS = 1 << 30;

  private TypeModifierFunctions() {}

  static void addTo(Builtins table) {
    InputFunctions.addTo(table);
    add(table, "_pg_char_max_length", "integer", TypeModifierFunctions::length);
    add(table, "_pg_char_octet_length", "integer", TypeModifierFunctions::octets);
    add(table, "_pg_numeric_precision", "integer", TypeModifierFunctions::precision);
    add(table, "_pg_numeric_precision_radix", "integer", TypeModifierFunctions::radix);
    add(table, "_pg_numeric_scale", "integer", TypeModifierFunctions::scale);
    add(table, "_pg_datetime_precision", "integer", TypeModifierFunctions::fraction);
    add(table, "_pg_interval_type", "text", TypeModifierFunctions::fields);
    table.add("_pg_truetypid(record, record) oid", a -> declared(a, "typbasetype", "atttypid"));
    table.add("_pg_truetypmod(record, record) integer", a -> declared(a, "typtypmod", "atttypmod"));
    table.add("to_regtypemod(text) integer", TypeModifierFunctions::modifier, STABLE);
    table.add(
        "pg_basetype(regtype) regtype",
        a -> {
          SqlType type = a.context().schema().findType(((ObjectId) a.get(0)).oid());
          return type == null
              ? null
              : ObjectIdType.REGTYPE.of(PgType.of(type.base()).oid(), a.context());
        },
        STABLE);
    table.add("_pg_data_type(bigint) text", TypeModifierFunctions::dataType, STABLE);
    table.add(
        "_pg_column_type(bigint, bigint) text",
        a -> {
          SqlType type = type(a, a.integer(1));
          return type == null ? null : UserTypes.declaration(a.context().schema(), type);
        },
        STABLE);
    table.add(
        "_pg_is_roll_up_state(bigint) bool",
        a -> {
          Table found = a.context().schema().findTable(Oids.id(a.integer(0)));
          return found != null && RollUp.of(found) != null;
        },
        STABLE);
    table.add(
        "_pg_table_engine(bigint) text",
        a -> {
          Table found = a.context().schema().findTable(Oids.id(a.integer(0)));
          return found == null
              ? null
              : a.context().sizes().engineOf(found.space()).name().toLowerCase(Locale.ROOT);
        },
        STABLE);
  }

  private static void add(
      Builtins table, String name, String result, Function<SqlType, @Nullable Object> body) {
    table.add(
        name + "(bigint, bigint) " + result,
        a -> {
          SqlType type = type(a, a.integer(1));
          return type == null || type.domain() != null ? null : body.apply(type);
        },
        STABLE);
  }

  private static @Nullable SqlType type(Arguments a, long modifier) {
    SqlType type = a.context().schema().findType(a.integer(0));
    return type == null || modifier < 0 || type.domain() != null
        ? type
        : type.definition().withModifier((int) modifier);
  }

  /// Reads a row of `pg_attribute`, or the row of `pg_type` after it if that is a domain's.
  private static @Nullable Object declared(Arguments a, String ofDomain, String ofColumn) {
    return "d".equals(field(a.get(1), "typtype"))
        ? field(a.get(1), ofDomain)
        : field(a.get(0), ofColumn);
  }

  private static @Nullable Object field(Object value, String name) {
    RowValue row = (RowValue) value;
    List<RowType.Field> fields = ((RowType) row.type().definition()).fields();
    for (int i = 0; i < fields.size(); i++) {
      if (fields.get(i).name().equals(name)
          && (name.equals("typtype") || fields.get(i).type().isInteger())) {
        return row.fields()[i];
      }
    }
    throw Builtins.invalid("the arguments must be rows of pg_attribute and pg_type");
  }

  private static @Nullable Object modifier(Arguments a) {
    TypeName name = Parser.parseType(a.text(0));
    try {
      return (long) PgType.modifier(a.context().schema().type(name));
    } catch (SqlException e) {
      if (e.state() != SqlState.UNDEFINED_OBJECT && e.state() != SqlState.INVALID_SCHEMA_NAME) {
        throw e;
      }
      return null;
    }
  }

  private static @Nullable Object dataType(Arguments a) {
    SqlType type = type(a, -1);
    if (type != null && type.isArray()) {
      return "ARRAY";
    }

    return a.integer(0) >= Oids.FIRST || (type != null && ExtensionKind.of(type) != null)
        ? "USER-DEFINED"
        : new CatalogNames(a.context().schema()).typeName(a.integer(0), -2);
  }

  private static boolean isCharacters(SqlType type) {
    return type.kind() == SqlType.Kind.TEXT || type.isSame(CharType.CHAR);
  }

  private static @Nullable Object length(SqlType type) {
    return type.precision() > 0 && (isCharacters(type) || type.definition() instanceof BitType)
        ? (Object) (long) type.precision()
        : null;
  }

  private static @Nullable Object octets(SqlType type) {
    return !isCharacters(type)
        ? null
        : (Object) (type.precision() > 0 ? 4L * type.precision() : UNBOUNDED_OCTETS);
  }

  private static boolean isNumber(SqlType type) {
    return type.isNumeric() && !(type.definition() instanceof UnsignedType);
  }

  private static @Nullable Object precision(SqlType type) {
    long digits =
        switch (type.kind()) {
          case REAL -> 24;
          case DOUBLE -> 53;
          case DECIMAL -> type.precision();
          default -> (long) Byte.SIZE * type.definition().identity().length();
        };
    return isNumber(type) && digits > 0 ? (Object) digits : null;
  }

  private static @Nullable Object radix(SqlType type) {
    return !isNumber(type) ? null : (Object) (type.kind() == SqlType.Kind.DECIMAL ? 10L : 2L);
  }

  private static @Nullable Object scale(SqlType type) {
    return precision(type) == null || type.isFloat() ? null : (Object) (long) type.scale();
  }

  private static @Nullable Object fraction(SqlType type) {
    if (type.kind() == SqlType.Kind.DATE) {
      return 0L;
    }
    return !TimeArithmetic.hasSeconds(type)
        ? null
        : (Object) (type.precision() == 0 || type.scale() < 0 ? 6L : type.scale());
  }

  private static @Nullable Object fields(SqlType type) {
    String name = type.definition().standardName(type);
    return name.startsWith("interval ") && !type.isArray()
        ? name.substring("interval ".length()).toUpperCase(Locale.ROOT)
        : null;
  }
}

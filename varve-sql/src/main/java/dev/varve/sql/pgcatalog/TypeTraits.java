package dev.varve.sql.pgcatalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.UserCollation;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.NameType;
import dev.varve.sql.type.NumberListType;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.range.RangeType;

/// The properties that PostgreSQL gives a type in `pg_type` and repeats in `pg_attribute`. Apart
/// from the category and the collation they describe its storage there, and clients such as
/// `pg_dump` only compare them.
record TypeTraits(
    String category, boolean byValue, String alignment, String storage, long collation) {
  private static final long C_COLLATION = 950;

  static TypeTraits of(SqlType type) {
    int length = type.definition().identity().length();
    boolean list = type.definition() instanceof NumberListType;
    if (type.isArray() && !list) {
      TypeTraits element = of(type.element());
      return new TypeTraits(
          "A", false, element.alignment.equals("d") ? "d" : "i", "x", element.collation);
    }
    String category = category(type);
    boolean text = type.isString() && !type.isSame(NameType.BYTE);
    return new TypeTraits(
        category,
        length > 0 && length <= Long.BYTES && Integer.bitCount(length) == 1,
        alignment(type, length),
        length > 0 || list
            ? "p"
            : type.kind() == SqlType.Kind.DECIMAL || category.equals("I") ? "m" : "x",
        type.isSame(NameType.NAME)
            ? C_COLLATION
            : text ? UserCollation.oid(requireNonNull(Collation.of(type))) : 0);
  }

  private static String alignment(SqlType type, int length) {
    if (length == 1 || type.kind() == SqlType.Kind.UUID || type.isSame(NameType.NAME)) {
      return "c";
    }
    return length == 2 ? "s" : length >= 8 || type.definition() instanceof RowType ? "d" : "i";
  }

  private static String category(SqlType type) {
    if (RangeType.of(type) != null) {
      return "R";
    }
    if (type.definition() instanceof EnumType) {
      return "E";
    }
    if (type.definition() instanceof RowType row) {
      return row.isAnonymous() ? "P" : "C";
    }
    return switch (type.definition().identity().name()) {
      case "bool" -> "B";
      case "date", "time", "timetz", "timestamp", "timestamptz" -> "D";
      case "interval" -> "T";
      case "point", "point3d", "box", "circle", "line", "lseg", "path", "polygon" -> "G";
      case "inet", "cidr" -> "I";
      case "bit", "varbit" -> "V";
      case "char", "pg_node_tree" -> "Z";
      case "int2vector", "oidvector" -> "A";
      case "xid", "cid" -> "U";
      case "money" -> "N";
      default -> type.isNumeric() || ObjectIdType.isIn(type) ? "N" : type.isString() ? "S" : "U";
    };
  }
}

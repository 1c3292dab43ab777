package dev.varve.sql.plan.typing;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.UserCast;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.CastContext;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.CollatedType;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.NumberListType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.XmlType;
import dev.varve.sql.type.hstore.HstoreType;
import dev.varve.sql.type.jsonpath.JsonPathType;
import dev.varve.sql.type.plane.FigureType;
import org.jspecify.annotations.Nullable;

/// The conversions that PostgreSQL has. Varve's own types keep all of theirs, except the silent
/// ones from text.
public record StrictCasts(Schema schema) {
  /// Returns a type's name in the [Signatures], or null if it is not there.
  static @Nullable String nameOf(SqlType given) {
    SqlType type = given.base();
    if (type.isArray() && !(type.definition() instanceof NumberListType)) {
      String element = nameOf(type.element());
      return element == null ? null : element + "[]";
    }
    String name =
        type.kind() == SqlType.Kind.TEXT || type.definition() instanceof CollatedType
            ? "text"
            : type.definition().identity().name();
    return UserTypes.id(type) == 0 && Signatures.hasType(name) ? name : null;
  }

  /// Returns whether PostgreSQL's rules for a type are known.
  static boolean covers(SqlType type) {
    return nameOf(type) != null
        || (type.isArray()
            ? covers(type.element())
            : type.definition() instanceof EnumType || type.definition() instanceof RowType);
  }

  /// Returns whether PostgreSQL has a cast between two types, other than through text.
  public static boolean isListed(SqlType from, SqlType to) {
    String source = nameOf(from);
    String target = nameOf(to);
    return source != null
        && target != null
        && from.domain() == null
        && to.domain() == null
        && (source.equals(target) || Signatures.cast(source, target) != null);
  }

  /// Returns whether a value of one type converts to another.
  public boolean converts(SqlType from, SqlType to, CastContext use) {
    String source = nameOf(from);
    String target = nameOf(to);
    if (from.isSame(to)
        || from.kind() == SqlType.Kind.NULL
        || to.kind() == SqlType.Kind.NULL
        || (source != null && source.equals(target))) {
      return true;
    }
    CastContext declared =
        source == null || target == null ? null : Signatures.cast(source, target);
    if (declared != null) {
      return declared.appliesIn(use);
    }
    if (from.isArray() && to.isSame(HstoreType.HSTORE)) {
      return use == CastContext.EXPLICIT; // The signatures list no arrays.
    }
    if (from.isArray() && to.isArray() && !(to.definition() instanceof NumberListType)) {
      return converts(from.element(), to.element(), use);
    }
    if (from.isString() || to.isString()) {
      return (to.isString() ? CastContext.ASSIGNMENT : CastContext.EXPLICIT).appliesIn(use);
    }
    return !covers(from)
        || !covers(to)
        || (from.definition() instanceof RowType && to.definition() instanceof RowType);
  }

  /// Returns whether a column of one type takes values of another in this session.
  public boolean assigns(SqlType from, SqlType to) {
    UserCast own = UserCast.find(schema, from.base(), to.base());
    return Casts.canCast(from, to)
        && (!schema.isStrict()
            || (own != null
                && own.function() == null
                && own.context().appliesIn(CastContext.ASSIGNMENT))
            || converts(from, to, CastContext.ASSIGNMENT));
  }

  /// Like [#assigns(SqlType, SqlType)], for an expression, which may be a literal of any type.
  public boolean assigns(String sql, SqlType from, SqlType to) {
    return assigns(from, to)
        || (Casts.canCast(from, to)
            && Parser.parseExpression(sql) instanceof Expr.Literal(Object value, int _)
            && (value instanceof String || value instanceof byte[]));
  }

  /// Returns whether PostgreSQL can sort and index the values of a type.
  public static boolean isOrdered(SqlType type) {
    return type.isArray()
        ? isOrdered(type.element())
        : !(type.kind() == SqlType.Kind.JSON
            || type.kind() == SqlType.Kind.POINT
            || type.isSame(XmlType.XML)
            || type.isSame(JsonPathType.JSONPATH)
            || type.definition() instanceof FigureType);
  }
}

package dev.varve.sql.ddl;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.List;

/// Rewrites the literals of a stored expression so that every session reads them as the defining
/// one does: `'2030-01-01'` as a `timestamptz` gains its offset, and `'today'` becomes a date.
record PinnedLiterals(DdlContext ddl, List<Column> columns) {
  String pin(String sql) {
    String pinned = sql;
    for (Scalar cast : ddl.compile(sql, columns).sessionLiterals()) {
      String text = (String) requireNonNull(((Scalar.Constant) cast.arg(0)).value());
      if (isTemporal(cast.type().isArray() ? cast.type().element() : cast.type())) {
        int before = ddl.compile(pinned, columns).sessionLiterals().size();
        pinned =
            Identifiers.replaceString(
                pinned,
                text,
                fixed(text, cast.type()),
                changed -> ddl.compile(changed, columns).sessionLiterals().size() < before);
      }
    }
    return pinned;
  }

  /// Like [#pin], for the default of a column, which gives a bare literal its type.
  String pinDefault(String sql, SqlType type) {
    return isTemporal(type)
            && Parser.parseExpression(sql) instanceof Expr.Literal(String text, _)
            && !fixed(text, type.base()).equals(text)
        ? Identifiers.replaceString(sql, text, fixed(text, type.base()), _ -> true)
        : pin(sql);
  }

  private static boolean isTemporal(SqlType type) {
    return type.isDateTime() || type.kind() == SqlType.Kind.INTERVAL;
  }

  private String fixed(String text, SqlType type) {
    return Values.toText(requireNonNull(Casts.assign(text, type, ddl.statement())), type);
  }
}

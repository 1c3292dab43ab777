package dev.varve.cli.sqlite;

import static dev.varve.cli.sqlite.SqliteCollations.BINARY;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// An expression of SQLite as Varve's SQL, with what decides its meaning in SQLite. A method that
/// cannot keep that meaning throws [#unsupported].
///
/// @param sql needs no further parentheses as an operand
/// @param type the type of `sql`, without its collation
/// @param collation that of `sql`
/// @param constant the text of a string or a number
record SqliteTerm(
    String sql,
    Sort sort,
    SqlType type,
    String collation,
    Origin origin,
    @Nullable String constant) {
  private static final int CHARS_MAX = 1 << 20;

  static final SqliteTerm NULL = of("NULL", Sort.NULL);

  /// What SQLite's values are.
  enum Sort {
    NULL,
    /// 0 or 1 in SQLite, and a `boolean` here.
    CONDITION,
    INTEGER,
    /// Integers or reals, which divide differently.
    NUMBER,
    REAL,
    TEXT,
    BLOB,
    /// Text in SQLite, and a date, a time, JSON or a UUID here.
    TYPED,
    /// Values of several sorts, which the import has converted to one.
    MIXED;

    boolean isNumeric() {
      return compareTo(CONDITION) >= 0 && compareTo(REAL) <= 0;
    }
  }

  /// Where a collation comes from, by rising precedence.
  enum Origin {
    COMPUTED,
    COLUMN,
    COLLATE
  }

  SqliteTerm {
    if (sql.length() > CHARS_MAX) {
      throw unsupported("an expression of this length");
    }
  }

  /// Returns a computed value.
  static SqliteTerm of(String sql, Sort sort) {
    SqlType type =
        switch (sort) {
          case NULL -> SqlType.NULL;
          case CONDITION -> SqlType.BOOLEAN;
          case INTEGER -> SqlType.BIGINT;
          case NUMBER, REAL -> SqlType.DOUBLE;
          case BLOB -> SqlType.BYTES;
          case TEXT, TYPED, MIXED -> SqlType.TEXT;
        };
    return new SqliteTerm(sql, sort, type, BINARY, Origin.COMPUTED, null);
  }

  static SqliteTerm condition(String sql) {
    return of("(" + sql + ")", Sort.CONDITION);
  }

  static SqliteTerm constant(String text, Sort sort) {
    SqliteTerm term = of(sort == Sort.TEXT ? "'" + text.replace("'", "''") + "'" : text, sort);
    // These are SQL's types for such literals.
    SqlType type =
        sort == Sort.INTEGER ? SqlType.INTEGER : sort == Sort.REAL ? SqlType.DECIMAL : term.type;
    return new SqliteTerm(term.sql, sort, type, BINARY, Origin.COMPUTED, text);
  }

  static SqliteTerm column(String sql, SqliteColumn column) {
    SqlType type = column.type();
    Sort sort = Sort.TYPED;
    if (column.isMixed() || column.hasRawText) {
      sort = Sort.MIXED;
    } else if (type.equals(SqlType.BOOLEAN)) {
      sort = Sort.CONDITION;
    } else if (type.isNumeric()) {
      sort = type.isInteger() ? Sort.INTEGER : column.hasRealAffinity() ? Sort.REAL : Sort.NUMBER;
    } else if (type.equals(SqlType.TEXT)) {
      sort = SqliteCollations.isKnown(column.collation) ? Sort.TEXT : Sort.MIXED;
    } else if (type.equals(SqlType.BYTES)) {
      sort = Sort.BLOB;
    }
    return new SqliteTerm(
        sql, sort, type, sort == Sort.TEXT ? column.collation : BINARY, Origin.COLUMN, null);
  }

  static SqlException unsupported(String what) {
    return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, what + " has no exact equivalent");
  }

  /// Returns the same values under another name, as a view's column has them.
  SqliteTerm named(String name) {
    return new SqliteTerm(name, sort, type, collation, Origin.COLUMN, null);
  }

  SqliteTerm collate(String name) {
    return sort == Sort.TEXT
        ? new SqliteTerm(collated(name), sort, type, name, Origin.COLLATE, null)
        : requireComparable();
  }

  /// Returns the SQL with a collation, if it is text.
  String collated(String name) {
    return sort != Sort.TEXT || name.equals(collation)
        ? sql
        : "(" + sql + " COLLATE " + SqliteCollations.name(name) + ")";
  }

  /// Returns the SQL for an argument. SQLite's results have no collation, unless it is explicit.
  String plain() {
    if (origin == Origin.COLLATE) {
      throw unsupported("COLLATE within an operand");
    }
    return collated(BINARY);
  }

  /// Throws unless the values are equal and ordered as they are in SQLite.
  SqliteTerm requireComparable() {
    if (sort == Sort.MIXED || type.isJson()) {
      throw unsupported("a comparison of " + describe());
    }
    return this;
  }

  String asCondition() {
    return sort == Sort.CONDITION
        ? sql
        : sort == Sort.NULL ? "CAST(NULL AS boolean)" : "(" + asNumber() + " <> 0)";
  }

  String asNumber() {
    if (sort != Sort.NULL && !sort.isNumeric()) {
      throw unsupported(describe() + " as a number");
    }
    return sort == Sort.CONDITION
        ? "CAST(" + sql + " AS integer)"
        : sort == Sort.NULL ? "CAST(NULL AS integer)" : sql;
  }

  /// Returns a number as `bigint` or `double precision`, which are SQLite's two kinds.
  String asNumber(SqlType wanted) {
    return type.equals(wanted) ? sql : "CAST(" + asNumber() + " AS " + wanted + ")";
  }

  String asText() {
    return switch (sort) {
      case TEXT -> plain();
      case NULL, CONDITION, INTEGER -> "CAST(" + asNumber() + " AS text)";
      default -> {
        if (!type.equals(SqlType.DATE)) {
          throw unsupported(describe() + " as text");
        }
        // A cast would depend on the session's style of dates.
        yield "(lpad(CAST(extract(year FROM %1$s) AS text), 4, '0') || '-' || lpad(CAST(extract(month FROM %1$s) AS text), 2, '0') || '-' || lpad(CAST(extract(day FROM %1$s) AS text), 2, '0'))"
            .formatted(sql);
      }
    };
  }

  boolean isWhole() {
    return sort == Sort.INTEGER || sort == Sort.CONDITION || sort == Sort.NULL;
  }

  String describe() {
    return sort == Sort.MIXED
        ? "a column with several types or an application's collation"
        : sort == Sort.TYPED ? type.toString() : sort.name().toLowerCase(Locale.ROOT);
  }
}

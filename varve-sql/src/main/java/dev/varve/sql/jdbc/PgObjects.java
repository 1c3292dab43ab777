package dev.varve.sql.jdbc;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Types;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Converts to and from pgJDBC's `PGobject` and its subclasses, which hold a type's name and a
/// value's text. The direct driver works without that library, so it uses reflection.
final class PgObjects {
  private static final String BASE = "org.postgresql.util.PGobject";

  private PgObjects() {}

  static boolean isPgObject(Class<?> type) {
    for (Class<?> each = type; each != null; each = each.getSuperclass()) {
      if (each.getName().equals(BASE)) {
        return true;
      }
    }
    return false;
  }

  /// Converts a value without a catalog. JSON keeps its type, since several operators also take
  /// text; any other value is text that takes the type of its place in the statement.
  static @Nullable Object in(Object object) {
    try {
      Object text = object.getClass().getMethod("getValue").invoke(object);
      Object name = object.getClass().getMethod("getType").invoke(object);
      SqlType type = name == null ? null : Types.find(name.toString());
      return text != null && type != null && (type.isJson() || type.isSame(SqlType.INTERVAL))
          ? Casts.convert(text, type)
          : text;
    } catch (ReflectiveOperationException e) {
      throw failure(object.getClass(), e);
    }
  }

  static Object out(String text, SqlType type, Class<?> target) {
    try {
      Object object = target.getConstructor().newInstance();
      target.getMethod("setType", String.class).invoke(object, PgType.of(type).typeName());
      target.getMethod("setValue", String.class).invoke(object, text);
      return object;
    } catch (ReflectiveOperationException e) {
      throw failure(target, e);
    }
  }

  private static SqlException failure(Class<?> type, ReflectiveOperationException e) {
    Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
    return new SqlException(
        SqlState.CANNOT_COERCE,
        "cannot convert a " + type.getName() + ": " + cause.getMessage(),
        cause);
  }

  /// Converts a parameter to the type that it names. Text that is not valid by itself is left to
  /// the statement, which reports the error or has the catalog that the type needs.
  static @Nullable Object typed(Object object, JdbcConnection connection) throws SQLException {
    Object value = JdbcValues.in(object, null, _ -> {});
    try {
      Object name = object.getClass().getMethod("getType").invoke(object);
      SqlType type =
          name != null && value instanceof String
              ? connection.parameterType(name.toString())
              : null;
      return type == null || value == null
          ? value
          : Casts.convert(value, SqlType.TEXT, type, false, connection.session.settings());
    } catch (SqlException _) {
      return value;
    } catch (ReflectiveOperationException e) {
      throw Errors.of(failure(object.getClass(), e));
    }
  }
}

package dev.varve.sql.jdbc;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.function.ArrayAccess;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.TypeName;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.JavaArrays;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An array as JDBC presents it. It holds its elements, so it outlives its result set.
final class JdbcArray implements Array {
  private final JdbcConnection connection;
  private @Nullable ArrayValue value;

  /// Whether this is the null of an array type, which [#value] then only supplies.
  private boolean isNull;

  JdbcArray(JdbcConnection connection, ArrayValue value) {
    this.connection = connection;
    this.value = value;
  }

  /// Evaluates `createArrayOf`.
  static JdbcArray create(JdbcConnection connection, String typeName, @Nullable Object elements)
      throws SQLException {

    TypeName name = Errors.call(() -> Parser.parseType(typeName));
    SqlType type =
        name.schema() == null && dev.varve.sql.type.Types.find(name.name()) != null
            ? Errors.call(name::builtIn)
            : requireNonNullElse(connection.parameterType(typeName), SqlType.TEXT);
    JdbcArray array =
        new JdbcArray(
            connection,
            convert(
                requireNonNullElse(elements, new Object[0]),
                type.isArray() ? type.element() : type));
    array.isNull = elements == null;
    return array;
  }

  /// Converts a parameter, which may come from another driver.
  static @Nullable ArrayValue valueOf(Array array) throws SQLException {
    if (array instanceof JdbcArray own) {
      return own.isNull ? null : own.value();
    }
    Object elements = array.getArray();
    return elements == null ? null : convert(elements, null);
  }

  /// Converts a Java array whose elements have JDBC's classes.
  static ArrayValue convert(Object elements, @Nullable SqlType type) throws SQLException {
    return Errors.call(() ->
        JavaArrays.toValue(
            elements,
            type,
            element -> {
              try {
                return JdbcValues.in(element, null, _ -> {});
              } catch (SQLException e) {
                throw new SqlException(
                    SqlState.DATATYPE_MISMATCH, "invalid array element: " + e.getMessage(), e);
              }
            }));
  }

  ArrayValue value() throws SQLException {
    if (value == null) {
      throw Errors.invalid("the array was freed");
    }
    return value;
  }

  @Override
  public String getBaseTypeName() throws SQLException {
    return PgType.of(value().type().element()).typeName();
  }

  @Override
  public int getBaseType() throws SQLException {
    return JdbcTypes.code(value().type().element());
  }

  @Override
  public @Nullable Object getArray() throws SQLException {
    return isNull ? null : toJava(value());
  }

  /// Returns a Java array with one level for each dimension.
  private Object toJava(ArrayValue array) throws SQLException {
    SqlType element = array.type().element();
    // pgJDBC returns smallint elements as Short, although it returns such a column as Integer.
    Class<?> target =
        element.kind() == SqlType.Kind.SMALLINT ? Short.class : JdbcTypes.javaClass(element);
    int[] lengths = array.size() == 0 ? new int[1] : array.lengths();
    return toJava(array, target, lengths);
  }

  /// Returns a Java array of the given class, which must have as many levels as the array.
  static Object toJava(ArrayValue array, Class<?> arrayClass) throws SQLException {
    Class<?> target = arrayClass;
    int levels = 0;
    for (; Object[].class.isAssignableFrom(target); levels++) {
      target = target.getComponentType();
    }
    if (array.size() > 0 && levels != array.dimensions()) {
      throw Errors.of(
          SqlState.CANNOT_COERCE,
          "cannot convert an array of "
              + array.dimensions()
              + " dimensions to "
              + arrayClass.getTypeName());
    }
    return toJava(array, target, array.size() == 0 ? new int[levels] : array.lengths());
  }

  private static Object toJava(ArrayValue array, Class<?> target, int[] lengths)
      throws SQLException {
    Object result = java.lang.reflect.Array.newInstance(target, lengths);
    fill((Object[]) result, array, target, 0, 0);
    return result;
  }

  private static int fill(
      @Nullable Object[] level, ArrayValue array, Class<?> target, int dimension, int first)
      throws SQLException {
    int position = first;
    for (int i = 0; i < level.length; i++) {
      if (dimension + 1 < array.dimensions()) {
        position =
            fill((Object[]) requireNonNull(level[i]), array, target, dimension + 1, position);
      } else {
        Object element = array.get(position++);
        SqlType type = array.type().element();
        level[i] =
            element == null
                ? null
                : JdbcValues.out(
                    type.definition().export(element, TypeContext.DEFAULT),
                    type,
                    target,
                    null,
                    TypeContext.DEFAULT);
      }
    }
    return position;
  }

  private ArrayValue part(long index, int count) throws SQLException {
    ArrayValue array = value();
    if (index < 1 || count < 0 || index - 1 + count > (array.size() == 0 ? 0 : array.length(0))) {
      throw Errors.of(
          SqlState.DATA_EXCEPTION,
          "the range " + index + " + " + count + " lies outside the array");
    }
    int first = array.size() == 0 ? 1 : array.lower(0) + (int) index - 1;
    return ArrayAccess.slice(array, new Integer[] {first}, new Integer[] {first + count - 1});
  }

  @Override
  public Object getArray(long index, int count) throws SQLException {
    return toJava(part(index, count));
  }

  @Override
  public ResultSet getResultSet() throws SQLException {
    return getResultSet(1, value().size() == 0 ? 0 : value().length(0));
  }

  @Override
  public ResultSet getResultSet(long index, int count) throws SQLException {
    ArrayValue array = part(index, count);
    List<Object[]> rows = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Object[] row = new Object[2];
      row[0] = index + i;
      row[1] = array.dimensions() == 1 ? array.get(i) : entry(array, i);
      rows.add(row);
    }
    SqlType type = array.dimensions() > 1 ? array.type() : array.type().element();
    List<ResultColumn> columns =
        List.of(
            new ResultColumn("INDEX", SqlType.INTEGER, "", false),
            new ResultColumn("VALUE", type, "", true));
    return new JdbcResultSet(new JdbcStatement(connection, false), SqlResult.of(columns, rows), 0);
  }

  /// Returns an entry of the first dimension, which is itself an array.
  private static ArrayValue entry(ArrayValue array, int index) {
    int width = array.size() / array.length(0);
    return new ArrayValue(
        array.type(),
        Arrays.copyOfRange(array.lengths(), 1, array.dimensions()),
        Arrays.copyOfRange(array.lowerBounds(), 1, array.dimensions()),
        array.elements().subList(index * width, (index + 1) * width).toArray());
  }

  private static void requireEmpty(@Nullable Map<String, Class<?>> map) throws SQLException {
    if (map != null && !map.isEmpty()) {
      throw Errors.unsupported("a type map");
    }
  }

  @Override
  public @Nullable Object getArray(Map<String, Class<?>> map) throws SQLException {
    requireEmpty(map);
    return getArray();
  }

  @Override
  public Object getArray(long index, int count, Map<String, Class<?>> map) throws SQLException {
    requireEmpty(map);
    return getArray(index, count);
  }

  @Override
  public ResultSet getResultSet(Map<String, Class<?>> map) throws SQLException {
    requireEmpty(map);
    return getResultSet();
  }

  @Override
  public ResultSet getResultSet(long index, int count, Map<String, Class<?>> map)
      throws SQLException {
    requireEmpty(map);
    return getResultSet(index, count);
  }

  @Override
  public void free() {
    value = null;
  }

  @Override
  public String toString() {
    return String.valueOf(value);
  }
}

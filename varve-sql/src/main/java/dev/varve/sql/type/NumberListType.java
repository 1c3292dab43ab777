package dev.varve.sql.type;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `int2vector` and `oidvector`: arrays that start at 0, and whose text is numbers with spaces
/// between them.
public final class NumberListType extends ArrayType {
  public static final SqlType INT2VECTOR =
      new NumberListType(new Identity("int2vector", 22, 0, -1), SqlType.SMALLINT).type();
  public static final SqlType OIDVECTOR =
      new NumberListType(new Identity("oidvector", 30, 0, -1), UnsignedType.OID).type();

  private NumberListType(Identity identity, SqlType element) {
    super(identity, identity.name(), element);
  }

  /// Returns a value with these elements, which it takes over.
  public ArrayValue of(@Nullable Object[] elements) {
    return new ArrayValue(type(), new int[] {elements.length}, new int[1], elements);
  }

  @Override
  public String name(SqlType type) {
    return identity().name();
  }

  @Override
  public String declaration(SqlType type) {
    return name(type);
  }

  @Override
  public String standardName(SqlType type) {
    return name(type);
  }

  @Override
  public int oid(SqlType type) {
    return identity().oid();
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return of(
        Stream.of(text.split("\\s+", -1))
            .filter(number -> !number.isEmpty())
            .map(number -> Casts.parse(number, element(), context))
            .toArray());
  }

  @Override
  public String text(Object value, TypeContext context) {
    return ((ArrayValue) value)
        .elements().stream().map(String::valueOf).collect(Collectors.joining(" "));
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.OTHER, java.sql.Array.class, SqlType.VALUE_BYTES_MAX);
  }
}

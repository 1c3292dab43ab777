package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.SqlType.Kind;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `boolean`, with values of the class `Boolean`.
final class BooleanType extends LongType {
  BooleanType() {
    super(Kind.BOOLEAN, new Identity("bool", 16, 1000, 1), "boolean");
  }

  @Override
  public long toLong(Object value, SqlType type) {
    return (Boolean) value ? 1 : 0;
  }

  @Override
  public Object fromLong(long value, SqlType type) {
    return value != 0;
  }

  /// Accepts any prefix of a word that is not ambiguous.
  @Override
  public Object parse(String text, TypeContext context) {
    String word = TextCase.lower(text.strip());
    expect(!word.isEmpty() && !word.equals("o"));
    boolean yes = Stream.of("true", "yes", "on", "1").anyMatch(each -> each.startsWith(word));
    expect(yes || Stream.of("false", "no", "off", "0").anyMatch(each -> each.startsWith(word)));
    return yes;
  }

  @Override
  public String output(Object value, TypeContext context) {
    return (Boolean) value ? "t" : "f";
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeBoolean((Boolean) value);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return new byte[] {(byte) toLong(value, type())};
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return in.get() != 0;
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.BOOLEAN, Boolean.class, 1);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.isInteger() ? Conversion.explicit((value, _) -> (Long) value != 0) : null;
  }
}

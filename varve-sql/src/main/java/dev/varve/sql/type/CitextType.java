package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.KeyWriter;
import org.jspecify.annotations.Nullable;

/// `citext`, text that is compared in lower case. Applications receive its values as strings.
public final class CitextType extends DataType {
  /// The type.
  public static final SqlType CITEXT = new CitextType().type();

  private record Caseless(String text) implements Datum {
    @Override
    public SqlType type() {
      return CITEXT;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  private CitextType() {
    super(new Identity("citext", 16_100, 16_101, -1));
  }

  /// Returns text in lower case. Each character keeps its position.
  public static String folded(Object value) {
    String text = value.toString();
    StringBuilder lower = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i = lower.length()) {
      lower.appendCodePoint(Character.toLowerCase(text.codePointAt(i)));
    }
    return lower.toString();
  }

  @Override
  public Object export(Object value, TypeContext context) {
    return value.toString();
  }

  @Override
  public int compare(Object a, Object b) {
    return Values.compareText(folded(a), folded(b));
  }

  @Override
  public Object hashKey(Object value) {
    return folded(value);
  }

  @Override
  public long size(Object value) {
    return 24 + Values.size(value.toString());
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return new Caseless(text);
  }

  @Override
  public byte[] toBytes(Object value) {
    return ValueCodec.utf8(value.toString());
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return new Caseless(new String(bytes, offset, length, UTF_8));
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeBytes(ValueCodec.utf8(folded(value)));
  }

  @Override
  public Jdbc jdbc() {
    return SqlType.TEXT.definition().jdbc();
  }

  @Override
  public Conversion from(SqlType source) {
    return TextType.viaText(source, CITEXT);
  }

  @Override
  public Conversion to(SqlType target) {
    return TextType.viaText(CITEXT, target);
  }

  @Override
  public @Nullable SqlType commonWith(SqlType other) {
    return other.isString() ? SqlType.TEXT : null;
  }
}

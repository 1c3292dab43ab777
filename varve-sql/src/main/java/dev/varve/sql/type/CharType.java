package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.identity.Identity;
import dev.varve.sql.type.SqlType.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `char(n)`, which pads with spaces and ignores trailing spaces in comparisons. Applications
/// receive its values as strings.
public final class CharType extends DataType {
  /// `bpchar`, the type without a length.
  public static final SqlType CHAR = new CharType().type();

  private static final int LENGTH_MAX = 10 << 20;

  /// A value with its padding.
  record Padded(String text) implements Datum {
    @Override
    public SqlType type() {
      return CHAR;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  private CharType() {
    super(new Identity("bpchar", 1042, 1014, -1), "character", "char", "nchar");
  }

  private static String trimmed(Object value) {
    String text = value.toString();
    int end = text.length();
    while (end > 0 && text.charAt(end - 1) == ' ') {
      end--;
    }
    return text.substring(0, end);
  }

  @Override
  public SqlType modified(List<Integer> arguments) {
    return type().with(onlyModifier(arguments, "length", 1, LENGTH_MAX), 0);
  }

  @Override
  public String declaration(SqlType type) {
    return type.precision() == 0 ? "bpchar" : super.declaration(type);
  }

  @Override
  public int modifier(SqlType type) {
    return type.precision() == 0 ? -1 : type.precision() + Integer.BYTES;
  }

  @Override
  public SqlType withModifier(int modifier) {
    return type().with(modifier - Integer.BYTES, 0);
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    String text = TextType.limited(value.toString(), type, explicit);
    int missing = type.precision() - text.codePointCount(0, text.length());
    if (missing <= 0) {
      return new Padded(text);
    }
    context.chargeScratch(2L * missing);
    return new Padded(text + " ".repeat(missing));
  }

  @Override
  public Object export(Object value, TypeContext context) {
    return value.toString();
  }

  @Override
  public int compare(Object a, Object b) {
    return Values.compareText(trimmed(a), trimmed(b));
  }

  @Override
  public Object hashKey(Object value) {
    return trimmed(value);
  }

  @Override
  public long memoryBytes(Object value) {
    return 64 + size(value);
  }

  @Override
  public long size(Object value) {
    return Values.size(value.toString());
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return new Padded(text);
  }

  /// A cast to text drops the padding. An exported string is only being printed, and keeps it.
  @Override
  public String text(Object value, TypeContext context) {
    return value instanceof String exported ? exported : trimmed(value);
  }

  @Override
  public String output(Object value, TypeContext context) {
    return value.toString();
  }

  @Override
  public byte[] toBytes(Object value) {
    return ValueCodec.utf8(value.toString());
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return new Padded(new String(bytes, offset, length, UTF_8));
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeBytes(ValueCodec.utf8(trimmed(value)));
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.CHAR, String.class, LENGTH_MAX);
  }

  @Override
  public Conversion from(SqlType source) {
    return TextType.viaText(source, CHAR);
  }

  @Override
  public Conversion to(SqlType target) {
    return TextType.viaText(CHAR, target);
  }

  /// Beside `varchar(n)`, trailing spaces are ignored on both sides.
  @Override
  public @Nullable SqlType commonWith(SqlType other) {
    if (other.definition() instanceof NameType) {
      return SqlType.TEXT;
    }
    return other.kind() == Kind.TEXT && TextType.isVarchar(other) ? CHAR : null;
  }
}

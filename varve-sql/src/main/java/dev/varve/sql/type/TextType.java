package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.identity.Identity;
import dev.varve.sql.type.SqlType.Kind;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Spliterator;

/// `text` and `varchar(n)`, with values of the class `String`. It also serves the type of a bare
/// `NULL`, which clients see as text.
final class TextType extends DataType {
  TextType(Kind kind, Identity identity, String... names) {
    super(kind, identity, names);
  }

  static boolean isVarchar(SqlType type) {
    return type.precision() > 0 || type.scale() > 0;
  }

  @Override
  public SqlType modified(List<Integer> arguments) {
    return type().with(onlyModifier(arguments, "length", 1, SqlType.VALUE_BYTES_MAX), 0);
  }

  @Override
  public String name(SqlType type) {
    return isVarchar(type) ? "varchar" : super.name(type);
  }

  @Override
  public String standardName(SqlType type) {
    return declaration(type).replace("varchar", "character varying");
  }

  @Override
  public int oid(SqlType type) {
    return isVarchar(type) ? 1043 : 25;
  }

  @Override
  public int arrayOid(SqlType type) {
    return isVarchar(type) ? 1015 : 1009;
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
    return limited((String) value, type, explicit);
  }

  /// Applies a type's length. Spaces beyond it are cut off even without a cast.
  static String limited(String text, SqlType type, boolean explicit) {
    int limit = type.precision();
    if (limit == 0 || text.length() <= limit || text.codePointCount(0, text.length()) <= limit) {
      return text;
    }
    int end = text.offsetByCodePoints(0, limit);
    if (!explicit && text.chars().skip(end).anyMatch(c -> c != ' ')) {
      throw Casts.tooLong(type);
    }
    return text.substring(0, end);
  }

  /// Returns a cast from or to another string type, by way of text. It is implicit only to `text`.
  static Conversion viaText(SqlType source, SqlType target) {
    return new Conversion(
        target.kind() == Kind.TEXT,
        (value, context) -> Casts.parse(source.definition().text(value, context), target, context));
  }

  @Override
  public int compare(Object a, Object b) {
    return Values.compareText((String) a, (String) b);
  }

  @Override
  public long memoryBytes(Object value) {
    return 48 + 2L * ((String) value).length();
  }

  @Override
  public long size(Object value) {
    String text = (String) value;
    // The test is worthwhile only for long text, which has one byte per character if it is Latin-1.
    return text.length() > 4096 && isLatin1(text) ? text.length() : 2L * text.length();
  }

  /// The JDK knows the number of code points in advance only for such a string.
  private static boolean isLatin1(String text) {
    return text.codePoints().spliterator().hasCharacteristics(Spliterator.SIZED);
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return text;
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return ClientText.receive(in, context);
  }

  @Override
  public byte[] toBytes(Object value) {
    return ValueCodec.utf8((String) value);
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return new String(bytes, offset, length, UTF_8);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return ClientText.send(((String) value).getBytes(UTF_8), context);
  }

  @Override
  public Jdbc jdbc() {
    return kind() == Kind.NULL
        ? new Jdbc(java.sql.Types.NULL, String.class, 0)
        : new Jdbc(java.sql.Types.VARCHAR, String.class, SqlType.VALUE_BYTES_MAX);
  }
}

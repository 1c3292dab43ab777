package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.SqlType.Kind;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The behaviour of a type: its names, order, text, encodings and casts. A [SqlType] adds modifiers
/// such as a length. `docs/internals/sql-types.md` shows how to add one.
///
/// No method receives a null value. A subclass for one of the constants of [SqlType] must not use
/// [SqlType] in a static initializer.
///
/// @threads safe; instances are immutable
public abstract class DataType {
  /// A type's entry in PostgreSQL's `pg_type`.
  ///
  /// @param length the size of the binary form, or -1 if it varies
  public record Identity(String name, int oid, int arrayOid, int length) {}

  /// How a type appears through JDBC.
  ///
  /// @param code a constant of `java.sql.Types`
  public record Jdbc(int code, Class<?> javaClass, int precision) {}

  private final Kind kind;
  private final Identity identity;
  private final List<String> names;
  private @Nullable SqlType type;
  private volatile @Nullable ArrayType array;

  /// Identifies the type in temporary files; 0 until [ValueCodec] assigns it.
  volatile int handle;

  /// Creates a type of [Kind#OTHER].
  ///
  /// @param names the name in messages, then the other spellings
  protected DataType(Identity identity, String... names) {
    this(Kind.OTHER, identity, names);
  }

  public DataType(Kind kind, Identity identity, String... names) {
    this.kind = kind;
    this.identity = identity;
    this.names = names.length == 0 ? List.of(identity.name()) : List.of(names);
  }

  /// Returns the kind.
  public final Kind kind() {
    return kind;
  }

  /// Returns the entry in `pg_type`.
  public final Identity identity() {
    return identity;
  }

  /// Returns the spellings besides the name in `pg_type`.
  public final List<String> names() {
    return names;
  }

  /// Returns the type without modifiers.
  public final SqlType type() {
    SqlType known = type;
    if (known == null) {
      type = known = new SqlType(kind, 0, 0, this, null);
    }
    return known;
  }

  final ArrayType array() {
    ArrayType known = array;
    if (known == null) {
      synchronized (this) {
        known = array;
        if (known == null) {
          array = known = new ArrayType(type());
        }
      }
    }
    return known;
  }

  /// Returns how many arrays and rows lie inside each other in this type.
  int depth() {
    return 0;
  }

  // Names and modifiers

  /// Returns the type with the numbers in its parentheses, of which there is at least one.
  public SqlType modified(List<Integer> arguments) {
    throw new SqlException(
        SqlState.SYNTAX_ERROR, "type " + names.getFirst() + " takes no modifier");
  }

  /// Returns the name without modifiers.
  public String name(SqlType type) {
    return names.getFirst();
  }

  /// Returns text that the parser reads as this type with its modifiers.
  public String declaration(SqlType type) {
    return type.precision() == 0 ? name(type) : name(type) + "(" + type.precision() + ")";
  }

  /// Returns the declaration as PostgreSQL's `format_type` writes it.
  public String standardName(SqlType type) {
    return declaration(type);
  }

  /// Returns the object identifier that clients see.
  public int oid(SqlType type) {
    return identity.oid();
  }

  /// Returns the object identifier that clients see for arrays of the type.
  public int arrayOid(SqlType type) {
    return identity.arrayOid();
  }

  /// Returns PostgreSQL's type modifier, or -1.
  public int modifier(SqlType type) {
    return type.precision() == 0 ? -1 : type.precision();
  }

  /// Reverses [#modifier] for a modifier other than -1.
  public SqlType withModifier(int modifier) {
    return type().with(modifier, 0);
  }

  /// Applies the modifiers to a value of this type, or throws if it does not fit.
  ///
  /// @param explicit whether this is a `CAST`, which may truncate
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    return value;
  }

  // Values

  /// Returns how a batch holds values.
  public SqlType.Layout layout(SqlType type) {
    return SqlType.Layout.OBJECT;
  }

  /// Unboxes a value of a type with the layout `LONG`. The result preserves order.
  public long toLong(Object value, SqlType type) {
    return (Long) value;
  }

  /// Reverses [#toLong].
  public Object fromLong(long value, SqlType type) {
    return value;
  }

  /// Returns the object that applications receive for a value. The methods for text and for
  /// PostgreSQL's binary form must accept it too.
  public Object export(Object value, TypeContext context) {
    return value;
  }

  /// Compares two values, in the order of [#writeKey].
  public int compare(Object a, Object b) {
    return Arrays.compareUnsigned(toBytes(a), toBytes(b));
  }

  /// Returns an object whose `equals` and `hashCode` agree with [#compare].
  public Object hashKey(Object value) {
    return value;
  }

  /// Estimates the heap that a value occupies.
  public long memoryBytes(Object value) {
    return 40 + size(value);
  }

  /// Estimates the heap that the contents of a value occupy; 0 for types whose values are small.
  public long size(Object value) {
    return 0;
  }

  // Text

  /// Reads a value. An `IllegalArgumentException` is reported as invalid input.
  public abstract Object parse(String text, TypeContext context);

  /// Reads a value for a type whose modifiers affect the meaning of the text.
  public Object parse(String text, SqlType type, TypeContext context) {
    return parse(text, context);
  }

  /// Returns the result of a cast to `text`.
  public String text(Object value, TypeContext context) {
    return value.toString();
  }

  /// Returns the text that clients receive, and that arrays and rows contain.
  public String output(Object value, TypeContext context) {
    return text(value, context);
  }

  /// Returns the character between the elements in the text of an array.
  public char delimiter() {
    return ',';
  }

  // Encodings

  /// Returns the stored form, which later releases must keep reading.
  public abstract byte[] toBytes(Object value);

  /// Reverses [#toBytes].
  public abstract Object fromBytes(byte[] bytes, int offset, int length);

  /// Appends a stored form that preserves order, and of which no other value's form is a prefix.
  public void writeKey(KeyWriter key, Object value) {
    key.writeBytes(toBytes(value));
  }

  /// Returns PostgreSQL's binary form.
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return ClientText.send(ValueCodec.utf8(output(value, context)), context);
  }

  /// Reads PostgreSQL's binary form from the rest of a buffer. An underflow of the buffer or an
  /// `IllegalArgumentException` is reported as invalid input.
  public Object receive(ByteBuffer in, TypeContext context) {
    return Casts.parse(ClientText.receive(in, context), type(), context);
  }

  /// Returns how the type appears through JDBC.
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.OTHER, String.class, SqlType.VALUE_BYTES_MAX);
  }

  // Casts. Those from and to `text` need no entry.

  /// Returns the cast from another type to this one, or null.
  public @Nullable Conversion from(SqlType source) {
    return null;
  }

  /// Returns the cast from this type to another that does not know it, or null.
  public @Nullable Conversion to(SqlType target) {
    return null;
  }

  /// Returns a third type to which this one and another both convert implicitly, or null.
  public @Nullable SqlType commonWith(SqlType other) {
    return null;
  }

  /// Returns whether both are the same type, or versions of one user-defined type.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof DataType that && identity.oid() == that.identity.oid();
  }

  @Override
  public int hashCode() {
    return identity.oid();
  }

  @Override
  public String toString() {
    return name(type());
  }

  /// Throws the exception that [#parse] and [#receive] report as invalid input.
  protected static void expect(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException();
    }
  }

  /// Returns the only modifier, which must lie in a range.
  protected final int onlyModifier(List<Integer> arguments, String what, int min, int max) {
    if (arguments.size() > 1) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "too many modifiers for type " + this);
    }
    return SqlType.within(what, arguments.getFirst(), min, max);
  }
}

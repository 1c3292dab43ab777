package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.SqlType.Kind;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Binary forms of values.
public final class ValueCodec {
  /// A longer text is not worth the memory of another copy.
  private static final int COMPARED_BYTES_MAX = 16 << 10;

  private static final List<Kind> KINDS = List.of(Kind.values());

  /// The types of [Kind#OTHER] that temporary files refer to. A statement's plan keeps them alive.
  private static final Map<Integer, WeakReference<DataType>> HANDLES = new HashMap<>();

  private static int lastHandle;

  private ValueCodec() {}

  /// Writes a value with a type tag. For temporary files only: tags may change between releases.
  @SuppressWarnings("EnumOrdinal")
  public static void write(DataOutput out, @Nullable Object value) throws IOException {
    SqlType type = Values.typeOf(value);
    out.writeByte(type.kind().ordinal());
    if (value == null) {
      return;
    }
    if (type.kind() == Kind.OTHER) {
      out.writeInt(handle(type.definition()));
    }
    switch (type.layout()) {
      case LONG -> out.writeLong(type.toLong(value));
      case DOUBLE -> out.writeDouble((Double) value);
      case OBJECT -> {
        byte[] bytes = toBytes(value);
        out.writeInt(bytes.length);
        out.write(bytes);
      }
    }
  }

  static int handle(DataType type) {
    int known = type.handle;
    return known != 0 ? known : assignHandle(type);
  }

  private static synchronized int assignHandle(DataType type) {
    if (type.handle == 0) {
      if (++lastHandle % 1024 == 0) {
        HANDLES.values().removeIf(reference -> reference.refersTo(null));
      }
      HANDLES.put(lastHandle, new WeakReference<>(type));
      type.handle = lastHandle;
    }
    return type.handle;
  }

  static synchronized SqlType withHandle(int handle) {
    return requireNonNull(requireNonNull(HANDLES.get(handle)).get()).type();
  }

  /// Reads a value that [#write] wrote.
  public static @Nullable Object read(DataInput in) throws IOException {
    Kind kind = KINDS.get(in.readByte());
    if (kind == Kind.NULL) {
      return null;
    }
    SqlType type = kind == Kind.OTHER ? withHandle(in.readInt()) : SqlType.of(kind);
    return switch (type.layout()) {
      case LONG -> type.fromLong(in.readLong());
      case DOUBLE -> in.readDouble();
      case OBJECT -> {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        yield fromBytes(type, bytes, 0, bytes.length);
      }
    };
  }

  /// Returns the stored form of a value with the object layout.
  public static byte[] toBytes(Object value) {
    return value instanceof String text
        ? utf8(text)
        : Values.typeOf(value).definition().toBytes(value);
  }

  /// Reverses [#toBytes].
  public static Object fromBytes(SqlType type, byte[] bytes, int offset, int length) {
    return type.definition() == SqlType.TEXT.definition()
        ? new String(bytes, offset, length, UTF_8)
        : type.definition().fromBytes(bytes, offset, length);
  }

  /// Reads the rest of a buffer as UTF-8.
  public static String text(ByteBuffer in) {
    if (in.hasArray()) {
      String text = new String(in.array(), in.arrayOffset() + in.position(), in.remaining(), UTF_8);
      if (text.indexOf(0xFFFD) < 0) {
        in.position(in.limit());
        return text;
      }
    }
    try {
      return UTF_8.newDecoder().decode(in).toString();
    } catch (CharacterCodingException _) {
      throw new SqlException(SqlState.CHARACTER_NOT_IN_REPERTOIRE, "the text is not valid UTF-8");
    }
  }

  /// Encodes text, rejecting an unpaired surrogate, which the JDK would replace with `?`.
  public static byte[] utf8(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    // The JDK copies and compares many characters at a time, which a loop over them does not.
    boolean ascii =
        bytes.length <= COMPARED_BYTES_MAX
            && bytes.length == text.length()
            && text.equals(new String(bytes, ISO_8859_1));
    for (int i = 0; !ascii && i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))
          && Character.isBmpCodePoint(text.codePointAt(i++))) {
        throw new SqlException(
            SqlState.CHARACTER_NOT_IN_REPERTOIRE, "text contains an unpaired surrogate");
      }
    }
    return bytes;
  }

  /// Returns an empty buffer with the byte order of stored values.
  public static ByteBuffer stored(int size) {
    return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
  }

  /// Wraps a stored value.
  public static ByteBuffer stored(byte[] bytes, int offset, int length) {
    return ByteBuffer.wrap(bytes, offset, length).order(ByteOrder.LITTLE_ENDIAN);
  }
}

package dev.varve.sql.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Varints;
import dev.varve.sql.type.CollatedType;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.NumberListType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Types;
import dev.varve.sql.type.ValueCodec;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The encoding of catalog records: numbered fields, described in `docs/format/sql.md`.
///
/// A new field takes an unused tag and needs no new format. Zero, false, null and empty lists are
/// not written, so a record that does not use the field stays as it was. Decoding fails if the
/// decoder leaves a field unread, unless its tag is at least [#IGNORABLE]. Tags are never reused.
public final class TaggedRecord {
  /// The first tag of the fields that a reader may drop without changing any result.
  public static final int IGNORABLE = 1000;

  private static final int MARKER = 0xff;

  private static final int VERSION = 1;

  private record Field(long tag, ByteBuffer payload) {}

  private TaggedRecord() {}

  /// Encodes the fields that `fields` writes.
  public static byte[] encode(Consumer<Writer> fields) {
    return encode(null, fields);
  }

  /// @param ids replaces the ids in the record, unless it is null
  static byte[] encode(@Nullable IntUnaryOperator ids, Consumer<Writer> fields) {
    return finish(new Writer(ids, Integer.MAX_VALUE), fields);
  }

  /// Encodes a record without its [#IGNORABLE] fields.
  static byte[] encodeEssential(Consumer<Writer> fields) {
    return finish(new Writer(null, IGNORABLE), fields);
  }

  private static byte[] finish(Writer out, Consumer<Writer> fields) {
    out.bytes.write(MARKER);
    out.bytes.write(VERSION);
    fields.accept(out);
    return out.bytes.toByteArray();
  }

  /// Decodes a record. `decoder` must ask for every field that it knows.
  public static <T> T decode(byte[] bytes, Function<Reader, T> decoder) {
    return decode(bytes, _ -> null, decoder);
  }

  /// Decodes a record that may name user-defined types, which `types` finds by object identifier.
  public static <T> T decode(
      byte[] bytes, LongFunction<@Nullable SqlType> types, Function<Reader, T> decoder) {
    if (bytes.length < 2 || (bytes[0] & 0xff) != MARKER) {
      throw corrupt("it has no header");
    }
    if (bytes[1] != VERSION) {
      throw unknown("version " + (bytes[1] & 0xff));
    }
    try {
      return read(ByteBuffer.wrap(bytes, 2, bytes.length - 2), types, decoder);
    } catch (BufferUnderflowException _) {
      throw corrupt("a field is cut short");
    }
  }

  private static <T> T read(
      ByteBuffer bytes, LongFunction<@Nullable SqlType> types, Function<Reader, T> decoder) {
    Reader in = new Reader(bytes, types);
    T result = decoder.apply(in);
    for (Field field : in.unread) {
      if (field.tag < IGNORABLE) {
        throw unknown("field " + field.tag);
      }
    }
    return result;
  }

  private static SqlException corrupt(String problem) {
    return new SqlException(SqlState.DATA_CORRUPTED, "a catalog record is corrupt: " + problem);
  }

  private static SqlException unknown(String what) {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED,
        "a catalog record has " + what + ", which this release does not know; upgrade Varve");
  }

  /// Writes fields. A list repeats its tag.
  public static final class Writer {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final @Nullable IntUnaryOperator ids;

    /// Fields from this tag on are left out.
    private final int endTag;

    private Writer(@Nullable IntUnaryOperator ids, int endTag) {
      this.endTag = endTag;
      this.ids = ids;
    }

    /// Writes the id of an entry, index or space as a number, which a [Renumbering] replaces.
    public Writer id(int tag, int id) {
      return number(tag, ids == null ? id : ids.applyAsInt(id));
    }

    /// Like [#id], for a database. The main one is not written.
    Writer database(int tag, int id) {
      return number(tag, DatabaseSettings.storedId(ids == null ? id : ids.applyAsInt(id)));
    }

    private Writer oid(int tag, long oid) {
      return number(tag, ids == null ? oid : Oids.renumbered(oid, ids));
    }

    /// Writes bytes, unless they are null.
    public Writer bytes(int tag, byte @Nullable [] value) {
      if (value != null && tag < endTag) {
        Varints.put(bytes::write, tag);
        Varints.put(bytes::write, value.length);
        bytes.writeBytes(value);
      }
      return this;
    }

    /// Writes a number, unless it is 0.
    public Writer number(int tag, long value) {
      return value == 0 ? this : numbers(tag, List.of(value));
    }

    /// Writes a list of `Integer` or `Long`.
    public Writer numbers(int tag, Collection<? extends Number> values) {
      for (Number value : values) {
        Writer payload = new Writer(null, endTag);
        Varints.put(payload.bytes::write, Varints.zigzag(value.longValue()));
        bytes(tag, payload.bytes.toByteArray());
      }
      return this;
    }

    /// Writes a flag, if it is set.
    public Writer flag(int tag, boolean value) {
      return value ? bytes(tag, new byte[0]) : this;
    }

    /// Writes text, unless it is null.
    public Writer text(int tag, @Nullable String value) {
      return value == null ? this : bytes(tag, ValueCodec.toBytes(value));
    }

    /// Writes a list of text.
    public Writer texts(int tag, Collection<String> values) {
      values.forEach(value -> text(tag, value));
      return this;
    }

    /// Writes the name of a constant, unless it is `absent`.
    public <E extends Enum<E>> Writer choice(int tag, E value, E absent) {
      return value == absent ? this : text(tag, value.name());
    }

    /// Writes a nested record, unless it is null.
    public <T> Writer record(int tag, @Nullable T value, BiConsumer<Writer, T> fields) {
      if (value == null) {
        return this;
      }
      Writer nested = new Writer(ids, endTag);
      fields.accept(nested, value);
      return bytes(tag, nested.bytes.toByteArray());
    }

    /// Writes a list of nested records.
    public <T> Writer records(int tag, Collection<T> values, BiConsumer<Writer, T> fields) {
      values.forEach(value -> record(tag, value, fields));
      return this;
    }

    /// Writes a type.
    public Writer type(int tag, SqlType type) {
      Collation collation = CollatedType.plain(type) == type ? null : Collation.of(type);
      return record(
          tag,
          CollatedType.plain(type),
          (out, t) -> {
            SqlType named =
                t.domain() == null && t.isArray() && !(t.definition() instanceof NumberListType)
                    ? t.element()
                    : t;
            boolean hasKind = named.domain() == null && named.isSame(SqlType.of(named.kind()));
            out.text(1, named.kind().name())
                .number(2, t.precision())
                .number(3, t.scale())
                .oid(4, hasKind ? 0 : PgType.of(named).oid())
                .flag(5, named != t)
                .record(6, collation, UserCollation::write);
          });
    }
  }

  /// Reads fields, each once and in any order.
  public static final class Reader {
    private final List<Field> unread = new ArrayList<>();

    private final LongFunction<@Nullable SqlType> types;

    private Reader(ByteBuffer bytes, LongFunction<@Nullable SqlType> types) {
      this.types = types;
      while (bytes.hasRemaining()) {
        long tag = Varints.get(bytes);
        long length = Varints.get(bytes);
        if (length < 0 || length > bytes.remaining()) {
          throw corrupt("field " + tag + " is cut short");
        }
        unread.add(new Field(tag, bytes.slice(bytes.position(), (int) length)));
        bytes.position(bytes.position() + (int) length);
      }
    }

    private static long signed(ByteBuffer payload) {
      return Varints.unzigzag(Varints.get(payload));
    }

    private static byte[] array(ByteBuffer payload) {
      byte[] bytes = new byte[payload.remaining()];
      payload.get(bytes);
      return bytes;
    }

    private <T> List<T> all(int tag, Function<ByteBuffer, T> decoder) {
      List<T> found = null;
      int kept = 0;
      for (int i = 0; i < unread.size(); i++) {
        Field field = unread.get(i);
        if (field.tag == tag) {
          found = found == null ? new ArrayList<>(1) : found;
          found.add(decoder.apply(field.payload));
        } else {
          unread.set(kept++, field);
        }
      }
      while (unread.size() > kept) {
        unread.removeLast();
      }
      return found == null
          ? List.of()
          : found.size() == 1 ? List.of(found.getFirst()) : List.copyOf(found);
    }

    private static <T> @Nullable T single(int tag, List<T> values) {
      if (values.size() > 1) {
        throw corrupt("field " + tag + " is repeated");
      }
      return values.isEmpty() ? null : values.getFirst();
    }

    private static <T> T required(int tag, @Nullable T value) {
      if (value == null) {
        throw corrupt("field " + tag + " is missing");
      }
      return value;
    }

    /// Leaves the remaining fields unread.
    public void skipRest() {
      unread.clear();
    }

    /// Writes the remaining fields unchanged.
    public void copyRest(Writer out) {
      unread.forEach(field -> out.bytes((int) field.tag, array(field.payload)));
      unread.clear();
    }

    /// Returns bytes, or null.
    public byte @Nullable [] bytes(int tag) {
      return single(tag, all(tag, Reader::array));
    }

    /// Returns a number, or 0.
    public long number(int tag) {
      Long value = single(tag, numbers(tag));
      return value == null ? 0 : value;
    }

    /// Returns a number that was written as an `int`, or 0.
    public int integer(int tag) {
      return (int) number(tag);
    }

    /// Returns a list of numbers.
    public List<Long> numbers(int tag) {
      return all(tag, Reader::signed);
    }

    /// Returns a list of numbers that were written as `Integer`.
    public List<Integer> integers(int tag) {
      return all(tag, payload -> (int) signed(payload));
    }

    /// Returns whether a flag is set.
    public boolean flag(int tag) {
      return bytes(tag) != null;
    }

    /// Returns text that must be present.
    public String text(int tag) {
      return required(tag, optionalText(tag));
    }

    /// Returns text, or null.
    public @Nullable String optionalText(int tag) {
      return single(tag, texts(tag));
    }

    /// Returns a list of text.
    public List<String> texts(int tag) {
      return all(tag, payload -> new String(array(payload), UTF_8));
    }

    /// Returns a constant, or `absent`. An unknown name is rejected like an unknown field.
    public <E extends Enum<E>> E choice(int tag, E absent) {
      String name = optionalText(tag);
      try {
        return name == null ? absent : Enum.valueOf(absent.getDeclaringClass(), name);
      } catch (IllegalArgumentException _) {
        throw unknown("the value " + name + " in field " + tag);
      }
    }

    /// Returns a nested record that must be present.
    public <T> T record(int tag, Function<Reader, T> decoder) {
      return required(tag, optionalRecord(tag, decoder));
    }

    /// Returns a nested record, or null.
    public <T> @Nullable T optionalRecord(int tag, Function<Reader, T> decoder) {
      return single(tag, records(tag, decoder));
    }

    /// Returns a list of nested records.
    public <T> List<T> records(int tag, Function<Reader, T> decoder) {
      return all(tag, payload -> read(payload, types, decoder));
    }

    /// Returns a type.
    public SqlType type(int tag) {
      return record(
          tag,
          in -> {
            SqlType ofKind = SqlType.of(in.choice(1, SqlType.Kind.NULL));
            int oid = in.integer(4);
            SqlType named =
                oid == 0 ? ofKind : Oids.id(oid) > 0 ? types.apply(oid) : Types.find(oid);
            if (named == null) {
              throw new SqlException(
                  SqlState.DATA_CORRUPTED, "the catalog names the unknown type " + oid);
            }
            SqlType modified = named.with(in.integer(2), in.integer(3));
            named = named.domain() == null ? modified : named;
            Collation collation = in.optionalRecord(6, UserCollation::read);
            named = collation == null ? named : collation.apply(named);
            return in.flag(5) ? named.array() : named;
          });
    }
  }
}

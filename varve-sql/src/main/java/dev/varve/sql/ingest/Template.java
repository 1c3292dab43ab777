package dev.varve.sql.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Varints;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Json;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// A message with a *hole* in place of each value that a column has. Together they give the message
/// back byte for byte, without its schema or decoder. Most messages of a topic have the same
/// template, which a segment stores once. `docs/format/recordings.md` has the layout.
public final class Template {
  static final int SAME_FIELD = 0x80;
  static final int BIG_ENDIAN = 0x40;
  private static final byte VERSION = 1;
  private static final JsonFactory JSON = new JsonFactory();

  final Channel.Stored channel;
  private final byte[] bytes;

  Template(Channel.Stored channel, byte[] bytes) {
    this.channel = channel;
    this.bytes = bytes;
  }

  /// Writes the parts of a template.
  static final class Writer extends ByteArrayOutputStream {
    Writer(long channel) {
      writeBytes(prefix(channel));
    }

    void number(int value) {
      Varints.put(this::write, value);
    }

    void literal(byte[] part) {
      number(part.length);
      writeBytes(part);
    }

    void hole(int flags, int field, int argument) {
      write(flags);
      for (int shift = 24; (flags & SAME_FIELD) == 0 && shift >= 0; shift -= 8) {
        write(field >>> shift);
      }
      number(argument);
    }
  }

  /// Returns the template of a message that is in the field [Reading#RAW].
  public static Template whole(Channel.Stored channel) {
    Writer out = new Writer(channel.id());
    out.number(0);
    out.hole(Form.WHOLE.code, hash(Reading.RAW), 0);
    out.number(0);
    return new Template(channel, out.toByteArray());
  }

  /// Returns the bytes with which the templates of a channel start.
  public static byte[] prefix(long channel) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(VERSION).putLong(channel).array();
  }

  /// Returns the id of a stored template's channel, or 0 if its version is unknown.
  public static long channelOf(byte[] stored) {
    return stored.length > Long.BYTES && stored[0] == VERSION
        ? ByteBuffer.wrap(stored).getLong(1)
        : 0;
  }

  /// Returns the number by which holes refer to a path.
  public static int hash(String path) {
    CRC32C crc = new CRC32C();
    crc.update(path.getBytes(UTF_8));
    return (int) crc.getValue();
  }

  /// Returns the stored form, with the values that no column keeps exactly back in their holes.
  ///
  /// @param values by [#hash]
  public byte[] with(Map<Integer, Object> values) {
    if (values.isEmpty()) {
      return bytes;
    }
    Writer out = new Writer(channel.id());
    Holes holes = new Holes(bytes);
    while (holes.next()) {
      if (!holes.fill(values)) {
        out.literal(holes.take());
        out.hole(holes.flags, holes.field, holes.argument);
      }
    }
    out.literal(holes.take());
    return out.toByteArray();
  }

  /// Returns a message, or null if a value is missing or no longer fits its hole.
  ///
  /// @param values by [#hash]
  public static byte @Nullable [] rebuild(byte[] stored, Map<Integer, Object> values) {
    if (channelOf(stored) == 0) {
      return null;
    }
    try {
      Holes holes = new Holes(stored);
      while (holes.next()) {
        if (!holes.fill(values)) {
          return null;
        }
      }
      return holes.take();
    } catch (BufferUnderflowException
        | IndexOutOfBoundsException
        | IllegalArgumentException
        | ClassCastException
        | NoSuchElementException
        | JacksonException _) {
      // Users can write anything into these columns.
      return null;
    }
  }

  /// Goes through a template, and collects the message's bytes.
  private static final class Holes {
    private static final int MESSAGE_BYTES_MAX = 256 << 20;

    private final ByteBuffer in;
    private final ByteArrayOutputStream recent = new ByteArrayOutputStream();
    private final byte[] word = new byte[Long.BYTES];

    /// The bytes before `recent`. A long value is copied only once, into the whole message.
    private final List<ByteBuffer> parts = new ArrayList<>();

    private long partBytes;
    private Iterator<?> elements = Collections.emptyIterator();
    int flags;
    int field;
    int argument;

    Holes(byte[] template) {
      in = ByteBuffer.wrap(template).position(1 + Long.BYTES);
    }

    boolean next() {
      int length = number();
      add(in.slice(in.position(), length));
      in.position(in.position() + length);
      if (!in.hasRemaining()) {
        return false;
      }
      flags = in.get() & 0xff;
      field = (flags & SAME_FIELD) == 0 ? in.getInt() : field;
      argument = number();
      return true;
    }

    private int number() {
      return (int) Varints.get(in);
    }

    boolean fill(Map<Integer, Object> values) {
      Object value = values.get(field);
      if (value == null || partBytes + recent.size() > MESSAGE_BYTES_MAX) {
        return false;
      }
      Form form = Form.of(flags & (BIG_ENDIAN - 1));
      if ((flags & SAME_FIELD) == 0) {
        elements = (form.isSized() ? elements(value) : List.of(value)).iterator();
      }
      if (form.width == 0) {
        ByteBuffer spelled = form.encode(element(), argument);
        boolean fits = !form.isSized() || spelled.remaining() == argument;
        add(spelled);
        return fits;
      }
      for (int done = 0; done < argument; done += form.width) {
        long bits = form.bits(element());
        for (int i = 0; i < form.width; i++) {
          word[i] = form.byteOf(bits, i, (flags & BIG_ENDIAN) != 0);
        }
        recent.write(word, 0, form.width);
      }
      return true;
    }

    private Object element() {
      Object next = elements.next();
      if (next == null) {
        throw new NoSuchElementException();
      }
      return next;
    }

    private static List<?> elements(Object value) {
      if (!(value instanceof Json json)) {
        return value instanceof ArrayValue array ? array.elements() : List.of(value);
      }
      List<Object> leaves = new ArrayList<>();
      try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json.text())) {
        for (JsonToken token; (token = parser.nextValue()) != null; ) {
          if (token.isScalarValue()) {
            leaves.add(token.isBoolean() ? (Object) parser.getBooleanValue() : parser.getString());
          }
        }
      }
      return leaves;
    }

    private void add(ByteBuffer part) {
      if (part.hasArray() && part.remaining() < 4096) {
        recent.write(part.array(), part.arrayOffset() + part.position(), part.remaining());
        return;
      }
      partBytes += (long) recent.size() + part.remaining();
      parts.add(ByteBuffer.wrap(recent.toByteArray()));
      parts.add(part);
      recent.reset();
    }

    /// Returns the bytes since the last call.
    byte[] take() {
      ByteBuffer all = ByteBuffer.allocate((int) partBytes + recent.size());
      parts.forEach(all::put);
      all.put(recent.toByteArray());
      parts.clear();
      partBytes = 0;
      recent.reset();
      return all.array();
    }
  }
}

package dev.varve.sql.ingest;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.Json;
import dev.varve.sql.type.StreamedBytes;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Builds a [Template] while a message is decoded. A hole is cut only where its value spells the
/// message's own bytes, so odd padding, digits and NaNs stay in the template.
///
/// @threads one at a time
public final class Cutter {
  /// How far ahead [#find] looks.
  private static final int SEARCH_BYTES = 4096;

  private final ByteBuffer message;
  private final Channel.@Nullable Stored channel;
  private final Template.Writer out;
  private final Set<Integer> fields = new HashSet<>();
  private boolean ambiguous;
  private int order;
  private int field;
  private boolean fieldHasHole;

  /// The end of the last hole in the message.
  private int position;

  /// That hole, which is not written yet because the next element can lengthen it.
  private int flags;

  private int holeField;
  private int argument;
  private long comparedBytes;

  /// Starts a template.
  ///
  /// @param channel null if none is needed
  public Cutter(ByteBuffer message, Channel.@Nullable Stored channel) {
    this.message = message;
    this.channel = channel;
    out = new Template.Writer(channel == null ? 0 : channel.id());
  }

  /// Returns the message.
  public ByteBuffer message() {
    return message.slice();
  }

  /// Returns a copy of the message.
  public byte[] bytes() {
    return StreamedBytes.whole(ByteRange.of(message));
  }

  /// Declares that the message's numbers are big-endian.
  public void bigEndian() {
    order = Template.BIG_ENDIAN;
  }

  /// Starts the next field. Its value, or each of its elements in order, may then be cut.
  public void field(String path) {
    if (channel != null) {
      field = Template.hash(path);
      ambiguous |= !fields.add(field);
      fieldHasHole = false;
    }
  }

  /// Cuts a value or an element of a binary message.
  public void cut(int from, int length, Form form, Object value) {
    if (channel == null) {
      return;
    }
    if (form == Form.BYTES || spells(from, length, form, value, 0)) {
      hole(from, length, form, length);
    } else {
      hole(from, 0, Form.SKIP, 0);
    }
  }

  /// Cuts a float that was read at this place. Only a NaN can have other bits than its column
  /// keeps.
  public void cutFloat(int from, Form form, double value) {
    if (Double.isNaN(value)) {
      cut(from, form.width, form, value);
    } else if (channel != null) {
      hole(from, form.width, form, form.width);
    }
  }

  /// Cuts a value of a JSON message.
  public void cutJson(int from, int length, Object value) {
    if (channel == null) {
      return;
    }
    int scale = 0;
    for (int i = 0; value instanceof Number && i < length; i++) {
      byte next = message.get(from + i);
      if (next > '9') {
        return;
      }
      scale = next == '.' && message.get(from + length - 1) == '0' ? length - i - 1 : scale;
    }
    Form form = value instanceof Number ? Form.DIGITS : Form.JSON;
    if (spells(from, length, form, value, scale)) {
      hole(from, length, form, scale);
    } else if (value instanceof Json && spells(from, length, Form.SPACED_JSON, value, 0)) {
      hole(from, length, Form.SPACED_JSON, 0);
    }
  }

  /// Cuts a value or an element whose place the decoder does not know, if it comes soon.
  public void find(Form form, Object value) {
    if (channel == null) {
      return;
    }
    ByteBuffer spelled = form.encode(value, 0);
    int length = spelled.remaining();
    // Few bytes would also match too far ahead, and hide the values before that.
    int last =
        Math.min(
            message.limit() - length,
            position + (length < Integer.BYTES ? Long.BYTES : SEARCH_BYTES));
    for (int from = position; from <= last && comparedBytes < 64L * message.limit(); from++) {
      int equal = spelled.mismatch(message.slice(from, length));
      if (equal < 0) {
        hole(from, length, form, length);
        return;
      }
      comparedBytes += equal + 1L;
    }
    hole(position, 0, Form.SKIP, 0);
  }

  private boolean spells(int from, int length, Form form, Object value, int scale) {
    if (form.width == 0) {
      return form.encode(value, scale).equals(message.slice(from, length));
    }
    long bits = form.bits(value);
    for (int i = 0; i < length; i++) {
      if (message.get(from + i) != form.byteOf(bits, i, order != 0)) {
        return false;
      }
    }
    return true;
  }

  private void hole(int from, int length, Form form, int number) {
    int next = form.code | order | (fieldHasHole ? Template.SAME_FIELD : 0);
    if (form.width > 0 && from == position && (flags | Template.SAME_FIELD) == next) {
      argument += length;
    } else {
      writeUpTo(from);
      flags = next;
      holeField = field;
      argument = number;
    }
    fieldHasHole = true;
    position = from + length;
  }

  private void writeUpTo(int end) {
    if (flags != 0) {
      out.hole(flags, holeField, argument);
    }
    byte[] literal = new byte[end - position];
    message.get(position, literal);
    out.literal(literal);
  }

  /// Adds the template to a message's fields, and its bytes as well if the fields cannot replace
  /// them.
  public void addTo(Map<String, Object> values) {
    Channel.Stored known = requireNonNull(channel);
    if (ambiguous) {
      addWhole(message, known, values);
      return;
    }
    writeUpTo(message.limit());
    values.put(Reading.MESSAGE, new Template(known, out.toByteArray()));
  }

  /// Adds a message as a whole to its fields.
  public static void addWhole(
      ByteBuffer message, Channel.Stored channel, Map<String, Object> values) {
    values.put(Reading.RAW, ByteRange.of(message));
    values.put(Reading.MESSAGE, Template.whole(channel));
  }

  /// Removes a field, whose value goes back into the template.
  public static void remove(String path, Map<String, Object> values) {
    Object value = values.remove(path);
    if (value != null && values.get(Reading.MESSAGE) instanceof Template template) {
      values.put(
          Reading.MESSAGE,
          new Template(template.channel, template.with(Map.of(Template.hash(path), value))));
    }
  }
}

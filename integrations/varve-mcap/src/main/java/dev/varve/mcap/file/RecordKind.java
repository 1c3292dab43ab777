package dev.varve.mcap.file;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The record types of MCAP version 0, with the field names of the specification.
@SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
public enum RecordKind {
  HEADER(1, "profile:TEXT library:TEXT"),
  FOOTER(2, "summary_start:U64 summary_offset_start:U64 summary_crc:U32"),
  SCHEMA(3, "id:U16 name:TEXT encoding:TEXT data:BYTES32"),
  CHANNEL(4, "id:U16 schema_id:U16 topic:TEXT message_encoding:TEXT metadata:TEXTS"),
  MESSAGE(5, "channel_id:U16 sequence:U32 log_time:U64 publish_time:U64 data:REST"),
  CHUNK(
      6,
      "message_start_time:U64 message_end_time:U64 uncompressed_size:U64 uncompressed_crc:U32"
          + " compression:TEXT compressed_size:U64 records:REST"),
  MESSAGE_INDEX(7, "channel_id:U16 records:BYTES32"),
  CHUNK_INDEX(
      8,
      "message_start_time:U64 message_end_time:U64 chunk_start_offset:U64 chunk_length:U64"
          + " message_index_offsets:NUMBERS message_index_length:U64 compression:TEXT"
          + " compressed_size:U64 uncompressed_size:U64"),
  ATTACHMENT(9, "log_time:U64 create_time:U64 name:TEXT media_type:TEXT data:BYTES64 crc:U32"),
  ATTACHMENT_INDEX(
      10,
      "offset:U64 length:U64 log_time:U64 create_time:U64 data_size:U64 name:TEXT media_type:TEXT"),
  STATISTICS(
      11,
      "message_count:U64 schema_count:U16 channel_count:U32 attachment_count:U32 metadata_count:U32"
          + " chunk_count:U32 message_start_time:U64 message_end_time:U64"
          + " channel_message_counts:NUMBERS"),
  METADATA(12, "name:TEXT metadata:TEXTS"),
  METADATA_INDEX(13, "offset:U64 length:U64 name:TEXT"),
  SUMMARY_OFFSET(14, "group_opcode:U8 group_start:U64 group_length:U64"),
  DATA_END(15, "data_section_crc:U32");

  /// The size of a record's opcode and length.
  static final int PREFIX_BYTES = 9;

  private static final List<RecordKind> ALL = List.of(values());

  final int opcode;
  final List<String> names;
  private final List<Wire> wires;

  RecordKind(int opcode, String layout) {
    this.opcode = opcode;
    List<String[]> fields = Stream.of(layout.split(" ", -1)).map(f -> f.split(":", -1)).toList();
    names = fields.stream().map(field -> field[0]).toList();
    wires = fields.stream().map(field -> Wire.valueOf(field[1])).toList();
  }

  /// Returns null for an opcode that readers must skip.
  static @Nullable RecordKind of(long opcode) {
    return opcode >= 1 && opcode <= ALL.size() ? ALL.get((int) opcode - 1) : null;
  }

  /// Reads the known fields. Later versions of the format may append more.
  McapRecord read(ByteBuffer body) {
    List<Object> values = new ArrayList<>(wires.size());
    wires.forEach(wire -> values.add(wire.read(body)));
    return new McapRecord(this, values);
  }

  /// Encodes a whole record from its field values.
  public byte[] encode(Object... values) {
    return head(0, values);
  }

  /// Encodes a record whose last field has `following` more bytes, which the caller writes.
  byte[] head(int following, Object... values) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(new byte[PREFIX_BYTES]);
    for (int i = 0; i < wires.size(); i++) {
      wires.get(i).write(out, values[i]);
    }
    byte[] bytes = out.toByteArray();
    ByteBuffer.wrap(bytes)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put((byte) opcode)
        .putLong((long) bytes.length - PREFIX_BYTES + following);
    return bytes;
  }
}

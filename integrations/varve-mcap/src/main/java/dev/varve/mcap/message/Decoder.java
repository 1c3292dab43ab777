package dev.varve.mcap.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.ingest.Cutter;
import java.nio.ByteBuffer;
import java.util.Map;

/// Decodes the messages of one channel.
public interface Decoder {
  /// The maximum nesting of a message.
  int DEPTH_MAX = 32;

  /// The maximum number of fields outside arrays, in a message and in a table.
  int FIELDS_MAX = 1000;

  /// The maximum length of a field's path in a JSON or Protobuf message.
  int PATH_LENGTH_MAX = 1000;

  /// Returns the fields of a message in their order. Nested objects are flattened.
  default Map<Field, Object> decode(byte[] message) throws DecodeException {
    return decode(new Cutter(ByteBuffer.wrap(message), null));
  }

  /// Likewise decodes a cutter's message, and cuts each value out of it.
  Map<Field, Object> decode(Cutter holes) throws DecodeException;

  /// Returns a channel's decoder. If the channel is not supported, each call to it throws the
  /// reason.
  static Decoder of(String encoding, String schemaName, String schemaEncoding, byte[] schema) {
    try {
      if (encoding.equals("json")) {
        return new JsonDecoder();
      }
      String needed =
          switch (encoding) {
            case "cdr" -> "ros2msg";
            case "ros1" -> "ros1msg";
            case "protobuf" -> "protobuf";
            default ->
                throw new DecodeException(
                    "there is no decoder for the encoding '" + encoding + "'");
          };
      if (!schemaEncoding.equals(needed)) {
        throw new DecodeException(
            "the recording has no " + needed + " definition of the type " + schemaName);
      }
      if (encoding.equals("protobuf")) {
        return new ProtobufDecoder(ProtobufSchema.find(schemaName, schema));
      }
      RosSchema types =
          new RosSchema(schemaName, new String(schema, UTF_8), encoding.equals("ros1"));
      return holes -> new RosMessage(types, holes).decode();
    } catch (DecodeException e) {
      return _ -> {
        throw e;
      };
    }
  }
}

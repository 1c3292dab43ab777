package dev.varve.mcap.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;

/// Decodes the messages of one channel.
public interface Decoder {
  /// The maximum nesting of a message.
  int DEPTH_MAX = 32;

  /// The maximum number of fields outside arrays, in a message and in a table.
  int FIELDS_MAX = 1000;

  /// Returns the fields of a message in their order. Nested objects are flattened.
  Map<Field, Object> decode(byte[] message) throws DecodeException;

  /// Returns a channel's decoder. If the channel is not supported, each call to it throws the
  /// reason.
  static Decoder of(String encoding, String schemaName, String schemaEncoding, byte[] schema) {
    try {
      if (encoding.equals("json")) {
        return new JsonDecoder();
      }
      if (!encoding.equals("cdr")) {
        throw new DecodeException("there is no decoder for the encoding '" + encoding + "'");
      }
      if (!schemaEncoding.equals("ros2msg")) {
        throw new DecodeException("the recording has no ros2msg definition of the type");
      }
      RosSchema types = new RosSchema(schemaName, new String(schema, UTF_8));
      return message -> new CdrMessage(types, message).decode();
    } catch (DecodeException e) {
      return _ -> {
        throw e;
      };
    }
  }
}

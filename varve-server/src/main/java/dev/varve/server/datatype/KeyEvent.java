package dev.varve.server.datatype;

import dev.varve.server.reply.Packet;

/// Something that happened to a key, as keyspace notifications report it.
///
/// @param name such as `lpush` or `expired`
public record KeyEvent(EventClass type, String name, DatabaseKey key) {
  void writeTo(Packet out) {
    out.code(type.letter()).text(name).code(key.database()).bytes(key.key());
  }

  static KeyEvent read(Packet.Reader in) {
    return new KeyEvent(
        EventClass.of(in.code()), in.text(), new DatabaseKey(in.code(), in.bytes()));
  }
}

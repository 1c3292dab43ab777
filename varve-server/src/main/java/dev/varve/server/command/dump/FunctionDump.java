package dev.varve.server.command.dump;

import dev.varve.server.datatype.Allowance;
import dev.varve.server.reply.CommandException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// The payload of `FUNCTION DUMP`: the source of each library, a format version and a CRC-64.
public final class FunctionDump {
  /// Precedes a library, here and in an RDB file.
  static final int LIBRARY = 0xf5;

  private static final int VERSION = 10;
  private static final int TRAILER_BYTES = 10;

  private FunctionDump() {}

  public static byte[] serialize(Collection<byte[]> sources) {
    DumpWriter out = new DumpWriter();
    sources.forEach(source -> out.little(LIBRARY, 1).string(source));
    byte[] body = out.little(VERSION, 2).bytes();
    return out.little(Dump.checksum(body, body.length), 8).bytes();
  }

  public static List<byte[]> parse(byte[] payload, Allowance allowance) {
    ByteBuffer buffer = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
    int checked = payload.length - Long.BYTES;
    if (payload.length < TRAILER_BYTES
        || buffer.getLong(checked) != Dump.checksum(payload, checked)) {
      throw CommandException.error("DUMP payload version or checksum are wrong");
    }
    DumpReader in = new DumpReader(buffer.limit(payload.length - TRAILER_BYTES), allowance);
    List<byte[]> sources = new ArrayList<>();
    try {
      while (buffer.hasRemaining()) {
        if (in.unsignedByte() != LIBRARY) {
          throw CommandException.error("given type is not a function");
        }
        sources.add(in.string());
      }
    } catch (BufferUnderflowException e) {
      throw CommandException.error(DumpReader.MALFORMED);
    }
    return sources;
  }
}

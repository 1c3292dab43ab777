package dev.varve.server.redis.dump;

import dev.varve.server.datatype.Allowance;
import dev.varve.server.datatype.Entry;
import dev.varve.server.reply.CommandException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Converts between values and payloads: a type byte, the value, a format version and a CRC-64.
public final class Dump {
  private static final int TRAILER_BYTES = 10;
  private static final long[] CRC64 = new long[256];

  static {
    for (int i = 0; i < CRC64.length; i++) {
      long crc = i;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc >>> 1) ^ ((crc & 1) * 0x95ac9329ac4bc9b5L);
      }
      CRC64[i] = crc;
    }
  }

  private Dump() {}

  /// Returns the payload for an existing key.
  public static byte[] serialize(Entry entry, Allowance allowance) {
    DumpWriter out = new DumpWriter();
    ValueWriter value = new ValueWriter(entry, out);
    out.little(value.code(), 1);
    for (long charged = 0; !value.isDone(); charged = out.size()) {
      value.step();
      allowance.charge(out.size() - charged);
    }
    return seal(out, ValueWriter.version(entry));
  }

  /// Saves a payload's value in an empty entry. Any version is accepted if the type is known.
  public static void restore(byte[] payload, Entry entry, Allowance allowance) {
    DumpReader in = open(payload, allowance);
    int code = in.unsignedByte();
    if (code == Codes.STRING) {
      entry.setString(in.string(), 0);
    } else {
      new ValueReader(in, (_, change) -> change.accept(entry)).read(code);
    }
    // All fields of a hash may have expired since it was dumped.
    DumpReader.check(entry.exists() || code >= Codes.VALKEY_EXPIRING_HASH);
  }

  /// Returns the payload of `FUNCTION DUMP`.
  public static byte[] serializeLibraries(Collection<byte[]> sources) {
    DumpWriter out = new DumpWriter();
    sources.forEach(source -> out.little(Codes.LIBRARY, 1).string(source));
    return seal(out, Codes.LIBRARY_VERSION);
  }

  /// Returns the sources in a payload of `FUNCTION DUMP`.
  public static List<byte[]> libraries(byte[] payload, Allowance allowance) {
    List<byte[]> sources = new ArrayList<>();
    for (DumpReader in = open(payload, allowance); !in.atEnd(); sources.add(in.string())) {
      if (in.unsignedByte() != Codes.LIBRARY) {
        throw CommandException.error("given type is not a function");
      }
    }
    return sources;
  }

  private static byte[] seal(DumpWriter out, int version) {
    byte[] body = out.little(version, 2).bytes();
    return out.little(checksum(body, body.length), 8).bytes();
  }

  private static DumpReader open(byte[] payload, Allowance allowance) {
    ByteBuffer buffer = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
    int checked = payload.length - Long.BYTES;
    if (payload.length < TRAILER_BYTES || buffer.getLong(checked) != checksum(payload, checked)) {
      throw CommandException.error("DUMP payload version or checksum are wrong");
    }
    return new DumpReader(buffer.limit(payload.length - TRAILER_BYTES), allowance::charge);
  }

  static long checksum(byte[] bytes, int length) {
    return checksum(0, bytes, length);
  }

  /// Continues a checksum.
  static long checksum(long previous, byte[] bytes, int length) {
    long crc = previous;
    for (int i = 0; i < length; i++) {
      crc = (crc >>> 8) ^ CRC64[(int) (crc ^ bytes[i]) & 0xff];
    }
    return crc;
  }
}

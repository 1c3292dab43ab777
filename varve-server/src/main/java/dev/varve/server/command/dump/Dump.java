package dev.varve.server.command.dump;

import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.Allowance;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.ListValue;
import dev.varve.server.datatype.Members;
import dev.varve.server.datatype.SortedSetValue;
import dev.varve.server.datatype.StreamValue;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.datatype.Type;
import dev.varve.server.reply.CommandException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/// Converts between values and payloads: a type byte, the value, a format version and a CRC-64.
public final class Dump {
  private static final int STRING = 0;
  private static final int LIST = 1;
  private static final int SET = 2;
  private static final int HASH = 4;
  private static final int ZSET = 5;
  private static final int INTEGER_SET = 11;
  private static final int PACKED_HASH = 16;
  private static final int PACKED_ZSET = 17;
  private static final int PACKED_LIST = 18;
  private static final int STREAM_7_0 = 19;
  private static final int PACKED_SET = 20;
  private static final int STREAM = 21;
  private static final int VALKEY_EXPIRING_HASH = 22;
  private static final int REDIS_EXPIRING_HASH = 24;
  private static final int REDIS_PACKED_EXPIRING_HASH = 25;

  /// Payloads state the oldest version that has their type, so that older servers accept them.
  private static final short BASIC_VERSION = 8;

  private static final short STREAM_VERSION = 11;
  private static final short EXPIRING_HASH_VERSION = 80;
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
  public static byte[] serialize(Entry entry) {
    DumpWriter out = new DumpWriter();
    short version = entry.type() == Type.STREAM ? STREAM_VERSION : BASIC_VERSION;
    switch (entry.type()) {
      case STRING, NONE -> out.little(STRING, 1).string(new StringValue(entry).bytes());
      case LIST ->
          out.little(LIST, 1).strings(new ListValue(entry).range(0, Long.MAX_VALUE, false), 1);
      case SET -> out.little(SET, 1).strings(Members.set(entry).all(true, false), 1);
      case HASH -> {
        Members hash = Members.hash(entry);
        if (hash.hasExpiringFields()) {
          version = EXPIRING_HASH_VERSION;
          ExpiringHashDump.write(hash, out.little(VALKEY_EXPIRING_HASH, 1));
        } else {
          out.little(HASH, 1).strings(hash.all(true, true), 2);
        }
      }
      case STREAM -> StreamDump.write(new StreamValue(entry), out.little(STREAM, 1));
      case ZSET -> {
        SortedSetValue set = new SortedSetValue(entry);
        out.little(ZSET, 1).number(set.size());
        set.range(0, set.size(), true)
            .forEach(
                each -> out.string(each.member()).little(Double.doubleToLongBits(each.score()), 8));
      }
    }
    byte[] body = out.little(version, 2).bytes();
    return out.little(checksum(body, body.length), 8).bytes();
  }

  /// Saves a payload's value in an empty entry. Any version is accepted if the type is known.
  public static void restore(byte[] payload, Entry entry, Allowance allowance) {
    ByteBuffer buffer = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
    int checked = payload.length - Long.BYTES;
    if (payload.length < TRAILER_BYTES || buffer.getLong(checked) != checksum(payload, checked)) {
      throw CommandException.error("DUMP payload version or checksum are wrong");
    }
    try {
      read(new DumpReader(buffer.limit(payload.length - TRAILER_BYTES), allowance), entry);
    } catch (BufferUnderflowException | NoSuchElementException e) {
      throw CommandException.error(DumpReader.MALFORMED);
    }
    // All fields of a hash may have expired since it was dumped.
    DumpReader.check(entry.exists() || payload[0] >= VALKEY_EXPIRING_HASH);
  }

  private static void read(DumpReader in, Entry entry) {
    int type = in.unsignedByte();
    switch (type) {
      case STRING -> entry.setString(in.string(), 0);
      case LIST -> saveList(entry, in.strings(1));
      case PACKED_LIST -> saveList(entry, in.quicklist());
      case SET -> saveSet(entry, in.strings(1));
      case INTEGER_SET -> saveSet(entry, in.integerSet());
      case PACKED_SET -> saveSet(entry, in.listpack());
      case HASH -> saveHash(entry, in.strings(2).iterator());
      case PACKED_HASH -> saveHash(entry, in.listpack().iterator());
      case VALKEY_EXPIRING_HASH -> ExpiringHashDump.readValkey(in, Members.hash(entry));
      case REDIS_EXPIRING_HASH -> ExpiringHashDump.readRedis(in, Members.hash(entry));
      case REDIS_PACKED_EXPIRING_HASH -> ExpiringHashDump.readRedisPacked(in, Members.hash(entry));
      case ZSET, PACKED_ZSET -> readSortedSet(in, new SortedSetValue(entry), type == PACKED_ZSET);
      case STREAM_7_0, STREAM -> StreamDump.read(in, new StreamValue(entry), type == STREAM);
      default ->
          throw CommandException.error(DumpReader.MALFORMED + ": unsupported RDB type " + type);
    }
  }

  private static void saveList(Entry entry, List<byte[]> elements) {
    ListValue list = new ListValue(entry);
    elements.forEach(element -> list.push(false, element));
    list.save();
  }

  private static void saveSet(Entry entry, List<byte[]> members) {
    Members set = Members.set(entry);
    members.forEach(member -> DumpReader.check(set.add(member)));
    set.save();
  }

  private static void saveHash(Entry entry, Iterator<byte[]> items) {
    Members hash = Members.hash(entry);
    while (items.hasNext()) {
      DumpReader.check(hash.put(items.next(), items.next()));
    }
    hash.save();
  }

  private static void readSortedSet(DumpReader in, SortedSetValue set, boolean packed) {
    if (packed) {
      for (Iterator<byte[]> items = in.listpack().iterator(); items.hasNext(); ) {
        add(set, items.next(), Numbers.parseDouble(items.next(), DumpReader.MALFORMED));
      }
    } else {
      in.repeat(() -> add(set, in.string(), Double.longBitsToDouble(in.little(8))));
    }
    set.save();
  }

  private static void add(SortedSetValue set, byte[] member, double score) {
    DumpReader.check(!Double.isNaN(score) && Double.isNaN(set.score(member)));
    set.put(member, Double.NaN, score);
  }

  static long checksum(byte[] bytes, int length) {
    long crc = 0;
    for (int i = 0; i < length; i++) {
      crc = (crc >>> 8) ^ CRC64[(int) (crc ^ bytes[i]) & 0xff];
    }
    return crc;
  }
}

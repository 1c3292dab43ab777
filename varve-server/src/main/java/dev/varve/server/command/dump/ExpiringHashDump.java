package dev.varve.server.command.dump;

import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.Members;
import java.util.Iterator;
import java.util.List;

/// The payloads of a hash with expiring fields, on which Valkey 9 and Redis 7.4 disagree.
final class ExpiringHashDump {
  private static final long NO_EXPIRY = -1;

  private final Members hash;
  private boolean empty = true;

  private ExpiringHashDump(Members hash) {
    this.hash = hash;
  }

  /// Writes Valkey's form: each field's name, value and time.
  static void write(Members hash, DumpWriter out) {
    List<byte[]> items = hash.all(true, true);
    out.number(items.size() / 2);
    for (int i = 0; i < items.size(); i += 2) {
      long time = hash.expiresAt(items.get(i));
      out.string(items.get(i)).string(items.get(i + 1)).little(time == 0 ? NO_EXPIRY : time, 8);
    }
  }

  static void readValkey(DumpReader in, Members hash) {
    ExpiringHashDump fields = new ExpiringHashDump(hash);
    in.repeat(() -> fields.add(in.string(), in.string(), in.little(8)));
    fields.save();
  }

  /// Each field starts with its time, counted from 1 at the earliest one; 0 means none.
  static void readRedis(DumpReader in, Members hash) {
    ExpiringHashDump fields = new ExpiringHashDump(hash);
    long earliest = in.little(8);
    in.repeat(
        () -> {
          long offset = in.number();
          fields.add(in.string(), in.string(), offset == 0 ? NO_EXPIRY : earliest + offset - 1);
        });
    fields.save();
  }

  /// The earliest time precedes a listpack of names, values and times; 0 means none.
  static void readRedisPacked(DumpReader in, Members hash) {
    ExpiringHashDump fields = new ExpiringHashDump(hash);
    var _ = in.little(8);
    for (Iterator<byte[]> items = in.listpack().iterator(); items.hasNext(); ) {
      byte[] name = items.next();
      byte[] value = items.next();
      long time = Numbers.parseLong(items.next(), DumpReader.MALFORMED);
      fields.add(name, value, time == 0 ? NO_EXPIRY : time);
    }
    fields.save();
  }

  private void add(byte[] name, byte[] value, long time) {
    DumpReader.check(time >= NO_EXPIRY && hash.put(name, value));
    empty = false;
    if (time != NO_EXPIRY) {
      hash.expireAt(name, time);
    }
  }

  private void save() {
    DumpReader.check(!empty);
    hash.save();
  }
}

package dev.varve.server.redis.partition;

import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.Effects;
import dev.varve.server.reply.Packet;
import java.util.List;
import java.util.UUID;

/// A transaction as one of its shards knows it.
public final class Hold {
  /// The id of operations that belong to no transaction.
  static final UUID DRY_RUN = new UUID(0, 0);

  final UUID id;

  /// The shard that records the decision.
  final int home;

  /// The names to lock, in all databases. None means the whole shard.
  final List<byte[]> keys;

  /// The time that the transaction's commands see.
  final long millis;

  long heardAt;
  boolean locked;

  /// Whether the intent is written, so that only the home's decision can end the transaction.
  boolean prepared;

  /// Whether a step has had a command that can add data.
  boolean addsData;

  /// Whether a question to the home is open, and since when.
  boolean resolving;

  long askedAt;

  Effects effects = Effects.NONE;

  /// One bit for each database to empty.
  int flushed;

  Hold(UUID id, int home, List<byte[]> keys, long millis) {
    this.millis = millis;
    this.id = id;
    this.home = home;
    this.keys = keys;
  }

  /// Runs work after the transaction's earlier writes, and keeps them all. The caller undoes them.
  public void record(Databases databases, Runnable work) {
    databases.begin(millis);
    effects =
        Effects.record(
            databases,
            () -> {
              effects.applyTo(databases);
              work.run();
            });
  }

  boolean isExclusive() {
    return keys.isEmpty();
  }

  byte[] toIntent() {
    Packet out = new Packet().integer(home);
    effects.writeTo(out.list(keys, out::bytes).integer(flushed));
    return out.toBytes();
  }

  static Hold ofIntent(UUID id, byte[] intent, long millis) {
    Packet.Reader in = new Packet.Reader(intent);
    Hold hold = new Hold(id, in.integer(), in.list(in::bytes), millis);
    hold.flushed = in.integer();
    hold.effects = Effects.read(in);
    hold.prepared = true;
    return hold;
  }

  void applyTo(Databases databases) {
    effects.applyTo(databases);
    for (int index = 0; index < Databases.COUNT; index++) {
      if ((flushed & (1 << index)) != 0) {
        databases.flush(index);
      }
    }
  }
}

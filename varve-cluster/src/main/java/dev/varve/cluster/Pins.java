package dev.varve.cluster;

import dev.varve.cluster.backup.Dump;
import dev.varve.cluster.backup.Manifest;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Snapshot;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.UsageException;
import dev.varve.server.redis.partition.Image;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// A node's side of a backup: it pins a snapshot of a replica at the cut, and writes it out later.
/// A pin does not depend on the replica's role, so elections do not disturb a backup.
///
/// @threads safe
final class Pins {
  /// Pins a shard that the caller has locked at a log index.
  record Pin(UUID cut, int shard, long index) {}

  /// Writes a pinned shard.
  ///
  /// @param previous the runs to build on
  record Write(Pin pin, String series, long number, List<Manifest.Run> previous) {}

  /// The result is the bits of the shard's slots.
  static final Jobs.Kind<Pin, byte[]> PIN = new Jobs.Kind<>("pin", Pin.class, byte[].class);

  static final Jobs.Kind<Write, Manifest.Part> WRITE =
      new Jobs.Kind<>("write", Write.class, Manifest.Part.class);

  /// Clients wait meanwhile.
  private static final Duration CATCH_UP_TIME = Duration.ofMillis(500);

  private static final int WRITERS = 2;

  private record Held(List<Keyspace> keyspaces, Snapshot snapshot, long index, long since) {}

  private final Jobs jobs;
  private final Replicas replicas;
  private final Volumes volumes;
  private final @Nullable KeyProvider keys;
  private final Map<Pin, Held> held = new ConcurrentHashMap<>();
  private final Semaphore writers = new Semaphore(WRITERS);

  Pins(Jobs jobs, Replicas replicas, Volumes volumes, @Nullable KeyProvider keys) {
    this.jobs = jobs;
    this.replicas = replicas;
    this.volumes = volumes;
    this.keys = keys;
    jobs.serve(PIN, (pin, _) -> pin(pin));
    jobs.serve(WRITE, this::write);
  }

  private byte[] pin(Pin pin) {
    Replica replica = replicas.get(pin.shard);
    if (replica == null
        || !Waits.until(CATCH_UP_TIME, () -> replica.data().applied() >= pin.index)) {
      throw new UsageException("the replica of shard " + pin.shard + " is behind");
    }
    ShardStore data = replica.data();
    List<Keyspace> keyspaces = data.backedUp();
    Snapshot snapshot = data.store().snapshot();
    if (!names(keyspaces).equals(names(data.backedUp()))) {
      snapshot.close(); // It may have a catalog whose rows are in the new keyspace.
      throw new UsageException("the keyspaces of shard " + pin.shard + " are changing");
    }
    release(
        held.put(pin, new Held(keyspaces, snapshot, data.indexAt(snapshot), System.nanoTime())));
    return Image.slotsAt(data.store(), pin.shard, snapshot).toByteArray();
  }

  private static List<String> names(List<Keyspace> keyspaces) {
    return keyspaces.stream().map(Keyspace::name).toList();
  }

  private static void release(@Nullable Held pinned) {
    if (pinned != null) {
      pinned.snapshot.close();
    }
  }

  private Manifest.Part write(Write write, Runnable cancellation) {
    int shard = write.pin.shard;
    Held pinned = held.remove(write.pin);
    if (pinned == null) {
      throw new UsageException("the snapshot of shard " + shard + " is gone; try again");
    }
    writers.acquireUninterruptibly();
    try {
      return new Manifest.Part(
          shard,
          pinned.index,
          new Dump(
                  volumes.local(write.series),
                  pinned.keyspaces,
                  pinned.snapshot,
                  keys,
                  cancellation)
              .write(shard, write.number, write.previous));
    } catch (StoreClosedException e) {
      throw new UsageException(
          "the replica of shard " + shard + " was replaced, or a keyspace dropped; try again", e);
    } finally {
      writers.release();
      release(pinned);
    }
  }

  /// Releases the pins of cuts that have failed.
  void tick() {
    held.forEach((pin, pinned) -> {
      if (jobs.hasExpired(pinned.since)) {
        release(held.remove(pin));
      }
    });
  }
}

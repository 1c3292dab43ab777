package dev.varve.cluster;

import static java.util.Objects.requireNonNull;

import dev.varve.cluster.backup.FileNames;
import dev.varve.cluster.backup.Manifest;
import dev.varve.cluster.backup.Series;
import dev.varve.cluster.storage.Member;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.datatype.Slots;
import dev.varve.server.writepath.NotCommittedException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One backup of all shards, as the leader of shard 0 directs it. No data passes through this node.
///
/// @threads one calls [#run]
final class BackupRun {
  /// A shard's snapshot at the cut, the node that holds it, and the slots that it owns.
  private record Pinned(Pins.Pin pin, Member node, BitSet slots) {}

  /// A backup whose cut is taken, with the log index of each shard.
  record Start(String series, long number, long made, Map<Integer, Long> indexes) {}

  private final Jobs jobs;
  private final Status status;
  private final ShardService sharding;
  private final String name;
  private final Runnable cancellation;
  private final List<Volumes.OnNode> volumes;
  private final Series series;
  private final @Nullable Manifest previous;
  private boolean onlyLeaders;

  /// @param cancellation throws once this node no longer leads
  BackupRun(
      Jobs jobs,
      Status status,
      ShardService sharding,
      Volumes directories,
      String name,
      boolean full,
      Runnable cancellation) {
    this.jobs = jobs;
    this.status = status;
    this.sharding = sharding;
    this.name = name;
    this.cancellation = cancellation;
    volumes = directories.reachable(name, cancellation);
    series = new Series(name, volumes);
    Manifest newest = newest();
    if (newest != null && !newest.cluster().equals(status.formation().id())) {
      throw new UsageException(
          name + " has backups of another cluster, " + newest.cluster() + "; use another name");
    }
    previous = full ? null : newest;
  }

  private @Nullable Manifest newest() {
    try {
      return series.newest() == 0 ? null : series.find(0);
    } catch (CorruptionException e) {
      return null; // A full backup needs nothing from it.
    }
  }

  BackupInfo run(Consumer<Start> afterCut) {
    long number = series.removeUnfinished();
    List<Pinned> cut = cut();
    long made = System.currentTimeMillis();
    Map<Integer, Long> indexes = new HashMap<>();
    Map<Integer, BitSet> slots = new HashMap<>();
    for (Pinned pinned : cut) {
      indexes.put(pinned.pin.shard(), pinned.pin.index());
      slots.put(pinned.pin.shard(), pinned.slots);
    }
    afterCut.accept(new Start(name, number, made, indexes));
    sharding.reached("backup-cut");
    List<Manifest.Part> parts =
        jobs.forAll(
            cut,
            cancellation,
            (pinned, stop) -> {
              List<Manifest.Run> base =
                  previous(pinned.pin.shard()).map(Manifest.Part::runs).orElse(List.of());
              return jobs.call(
                  pinned.node, Pins.WRITE, new Pins.Write(pinned.pin, name, number, base), stop);
            });
    sharding.reached("backup-written");
    Manifest manifest =
        new Manifest(
            Manifest.FORMAT,
            requireNonNull(status.formation().id()),
            number,
            made,
            ranges(slots),
            parts);
    String file = FileNames.manifest(number);
    volumes.stream()
        .filter(volume -> status.peers().isReachable(volume.node))
        .forEach(volume -> volume.publish(file, manifest));
    return manifest.info();
  }

  private Optional<Manifest.Part> previous(int shard) {
    return previous == null ? Optional.empty() : previous.part(shard);
  }

  /// Takes the cut: locks all shards, has a replica of each pin a snapshot, and releases the locks.
  /// Every transaction is then in all of the snapshots or in none.
  private List<Pinned> cut() {
    return sharding.cut(indexes -> {
      UUID id = UUID.randomUUID();
      List<Pinned> cut;
      try {
        cut =
            jobs.forAll(
                indexes.entrySet(),
                cancellation,
                (each, stop) -> pin(new Pins.Pin(id, each.getKey(), each.getValue()), stop));
      } catch (UsageException e) {
        onlyLeaders = true;
        throw new NotCommittedException(String.valueOf(e.getMessage()));
      }
      // The locks do not hold up the last step of a migration.
      BitSet owned = new BitSet();
      cut.forEach(pinned -> owned.or(pinned.slots));
      if (owned.cardinality() != Slots.COUNT
          || cut.stream().mapToInt(pinned -> pinned.slots.cardinality()).sum() != Slots.COUNT) {
        throw new NotCommittedException("a slot is moving");
      }
      return cut;
    });
  }

  private Pinned pin(Pins.Pin pin, Runnable stop) {
    Member node = source(pin.shard());
    return new Pinned(pin, node, BitSet.valueOf(jobs.call(node, Pins.PIN, pin, stop)));
  }

  /// Returns the shard's leader, unless only a follower's directory has the previous backup. Shard
  /// 0 takes writes during the cut, and only its leader is sure to apply each in one piece.
  private Member source(int shard) {
    Member leader = leader(status.peers(), shard);
    Manifest.Part base = previous(shard).orElse(null);
    if (base == null || shard == 0 || onlyLeaders) {
      return leader;
    }
    return volumes.stream()
        .filter(volume -> series.isOn(volume, base))
        .map(volume -> volume.node)
        .filter(node -> node.id() == leader.id() || isCurrent(node, shard))
        .min(Comparator.comparing(node -> node.id() != leader.id()))
        .orElse(leader);
  }

  static Member leader(Peers peers, int shard) {
    return peers
        .leader(shard)
        .orElseThrow(() -> new UsageException("shard " + shard + " has no leader"))
        .node();
  }

  private boolean isCurrent(Member node, int shard) {
    return sharding.controller.layout().shard(shard).stream()
        .flatMap(each -> each.seats().stream())
        .filter(seat -> seat.node() == node.id() && !seat.leaving())
        .anyMatch(seat -> status.peers().isOnline(shard, node.seated(seat.id())));
  }

  /// Converts the slots of each shard to ranges in slot order.
  static List<LayoutStatus.Range> ranges(Map<Integer, BitSet> owners) {
    List<LayoutStatus.Range> ranges = new ArrayList<>();
    for (Map.Entry<Integer, BitSet> owner : owners.entrySet()) {
      BitSet slots = owner.getValue();
      for (int first = slots.nextSetBit(0); first >= 0; ) {
        int end = slots.nextClearBit(first);
        ranges.add(new LayoutStatus.Range(first, end - 1, owner.getKey()));
        first = slots.nextSetBit(end);
      }
    }
    ranges.sort(Comparator.comparingInt(LayoutStatus.Range::first));
    return ranges;
  }
}

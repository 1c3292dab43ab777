package dev.varve.sql.session;

import dev.varve.kv.Keyspace;
import dev.varve.kv.SortedRun;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.shard.ShardHost;
import dev.varve.sql.storage.shard.ShardRepair;
import dev.varve.sql.upgrade.Upgrade;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Fits the distributed tables of one recovered shard to the rest of its cluster, before the shard
/// serves. Since its copy was taken, the schema and the reference tables may have changed, and rows
/// may have moved. None of that can change again while the shard is lost.
///
/// @threads one at a time
public final class ShardRecovery {
  /// Lends a temporary copy of a store, which the action may change.
  @FunctionalInterface
  public interface Copier {
    void withCopy(Store source, Consumer<Store> action);

    /// Returns a sorted run that an intent in a copy of a shard names. The caller closes it.
    default SortedRun reopenRun(Store copy, Keyspace keyspace, long id) {
      throw new UsageException(
          "this copy of a shard has a load in doubt, which only a cluster can finish");
    }
  }

  /// Lends a temporary store with the SQL keyspaces and sorted runs that a shard has in a backup.
  @FunctionalInterface
  public interface Backup {
    void withShard(int shard, Consumer<Store> action);
  }

  /// A store that has the role of a data shard, but no coordinator.
  private record Detached(Store store) implements Storage {
    @Override
    public ShardRole role() {
      return ShardRole.DATA_SHARD;
    }
  }

  private final Store target;
  private final int shard;
  private final Copier copier;
  private final List<String> losses = new ArrayList<>();

  /// @param target the shard's outdated store, which is useless after a failure
  public ShardRecovery(Store target, int shard, Copier copier) {
    this.target = target;
    this.shard = shard;
    this.copier = copier;
  }

  /// Returns a sentence for each table that has lost more than its recent writes.
  ///
  /// @param current a current replica of shard 0, which is only read
  /// @param backup where the target comes from; null for a surviving replica
  public List<String> run(Store current, @Nullable Backup backup) {
    if (!ShardRepair.shards(current).contains(shard)) {
      dropTables();
    } else if (backup == null) {
      copier.withCopy(current, now -> fit(now, now, true, _ -> {}));
    } else {
      copier.withCopy(
          current,
          now ->
              backup.withShard(
                  0, then -> fit(now, then, false, own -> addOthers(own, now, then, backup))));
    }
    target.flush();
    return losses;
  }

  /// Returns the ids of the sorted runs that a shard must keep for its transactions in doubt.
  public static Set<Long> promisedRuns(Store store) {
    return ShardHost.promisedRuns(store);
  }

  /// Ends the intents in a copy of a shard, as a copy of shard 0 decides them.
  private void settle(Store copy, Store first) {
    Upgrade.convertCommits(() -> copy);
    Upgrade.convertCommits(() -> first);
    ShardRepair.settle(copy, (keyspace, id) -> copier.reopenRun(copy, keyspace, id), first);
  }

  private void dropTables() {
    List.copyOf(target.layerKeyspaces(Storage.LAYER).keySet())
        .forEach(name -> target.dropLayerKeyspace(Storage.LAYER, name));
  }

  private static void open(Store store, int shard, Consumer<ShardRepair> action) {
    try (Database database =
        shard == 0 ? Database.on(store) : Database.through(new Detached(store))) {
      action.accept(database.repair());
    }
  }

  /// If a table has changed, all are built again from their rows, which also fills new indexes.
  ///
  /// @param decisions the copy of shard 0 that decides the target's transaction in doubt
  /// @param alone whether the target is the only source of rows
  private void fit(Store now, Store decisions, boolean alone, Consumer<ShardRepair> addOthers) {
    settle(target, decisions);
    BitSet slots = ShardRepair.slots(now, shard);
    open(
        now,
        0,
        first -> {
          Consumer<Consumer<ShardRepair>> build =
              addOwn ->
                  open(
                      target,
                      shard,
                      own -> {
                        own.follow(first, slots);
                        addOwn.accept(own);
                        addOthers.accept(own);
                        losses.addAll(own.losses());
                      });
          if (fits(first)) {
            build.accept(_ -> {});
            return;
          }
          copier.withCopy(
              target,
              old -> {
                dropTables();
                build.accept(own -> open(old, shard, from -> own.addRows(from, slots, alone)));
              });
        });
  }

  private boolean fits(ShardRepair first) {
    try (Database database = Database.through(new Detached(target))) {
      return database.repair().fits(first);
    }
  }

  /// Adds the rows that other shards have in the backup. Their tables are loaded whole, since a
  /// backup cannot be read by slot.
  private void addOthers(ShardRepair own, Store now, Store then, Backup backup) {
    BitSet slots = ShardRepair.slots(now, shard);
    open(
        then,
        0,
        first -> {
          own.addRows(first, slots, true);
          boolean anywhere = own.isRedistributedSince(first);
          for (int other : ShardRepair.shards(then)) {
            BitSet held = ShardRepair.slots(then, other);
            if (other != 0
                && other != shard
                && (anywhere ? !held.isEmpty() : held.intersects(slots))) {
              backup.withShard(
                  other,
                  copy -> {
                    settle(copy, then);
                    open(copy, other, from -> own.addRows(from, slots, false));
                  });
            }
          }
        });
  }
}

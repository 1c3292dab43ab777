package dev.varve.server.redis.partition;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.KeyListener;
import dev.varve.server.datatype.SlotCopy;
import dev.varve.server.datatype.Slots;
import dev.varve.server.redis.upgrade.DataUpgrade;
import dev.varve.server.writepath.FrozenView;
import dev.varve.server.writepath.StoreView;
import dev.varve.server.writepath.Table;
import dev.varve.server.writepath.View;
import dev.varve.sql.storage.Storage;
import java.util.BitSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The keys in a shard's store, outside a running server. Backups and recovery merge several images
/// into one standalone store.
public final class Image implements AutoCloseable {
  private static final int PAGE_BYTES = 256 << 10;

  private final @Nullable Snapshot snapshot;
  private final Databases databases;
  private final Ownership ownership;
  private final Table transactions;
  private final BitSet unread;
  private @Nullable SlotCopy copy;
  long usedAt = System.nanoTime();

  /// Opens a store for reading and writing, and creates the tables that it lacks.
  public Image(Store store, int shard) {
    this(store, shard, null);
  }

  Image(Store store, int shard, @Nullable Snapshot snapshot) {
    this.snapshot = snapshot;
    View view = snapshot == null ? new StoreView(store) : FrozenView.of(store, snapshot);
    databases = new Databases(view, new DataUpgrade(), KeyListener.NONE, Long.MAX_VALUE);
    ownership = new Ownership(view, shard);
    transactions = Participant.table(view);
    unread = ownership.slots();
  }

  /// Returns the slots that a shard owned at a snapshot.
  public static BitSet slotsAt(Store store, int shard, Snapshot snapshot) {
    return new Ownership(FrozenView.of(store, snapshot), shard).slots();
  }

  /// Throws if a shard's data would be lost by merging its keys into shard 0.
  public static void requireMergeable(Store store, int shard) {
    if (shard != 0
        && store.layerKeyspaces(Storage.LAYER).values().stream()
            .anyMatch(each -> !each.isEmpty())) {
      throw new UsageException(
          "shard %s holds distributed SQL tables, which cannot be merged into one store; use 'varve cluster backup' or 'varve cluster recover --shard'"
              .formatted(shard));
    }
  }

  /// Returns the slots that the shard owns.
  public BitSet slots() {
    return ownership.slots();
  }

  /// Makes [#nextPage] read exactly these slots.
  public void select(BitSet slots) {
    unread.clear();
    unread.or(slots);
  }

  /// Returns the next page of keys, which is empty at the end.
  public byte[] nextPage() {
    usedAt = System.nanoTime();
    while (true) {
      byte[] page = copy == null ? new byte[0] : copy.page(PAGE_BYTES);
      int first = unread.nextSetBit(0);
      if (page.length > 0 || first < 0) {
        return page;
      }
      int end = unread.nextClearBit(first);
      unread.clear(first, end);
      copy = new SlotCopy(databases, first, end - 1);
    }
  }

  /// Adds a page of another image.
  public void add(byte[] page) {
    SlotCopy.receive(databases, page);
  }

  /// Adds the keys of some slots of another image.
  public void addAll(Image source, BitSet slots) {
    source.select(slots);
    for (byte[] page = source.nextPage(); page.length > 0; page = source.nextPage()) {
      add(page);
    }
  }

  /// Makes the shard own exactly `slots`, and ends its part in a migration. Returns those of them
  /// whose keys it has; all other keys are deleted.
  ///
  /// @param switching the attempt that the slot map has just committed for this shard, or 0
  public BitSet conform(BitSet slots, long switching) {
    Ownership.Move move = ownership.move();
    BitSet kept = ownership.slots();
    if (move.role() == Ownership.Role.RECEIVING && move.attempt() == switching) {
      kept.set(move.first(), move.last() + 1);
    }
    kept.and(slots);
    for (int first = kept.nextClearBit(0); first < Slots.COUNT; ) {
      int end = kept.nextSetBit(first) < 0 ? Slots.COUNT : kept.nextSetBit(first);
      while (first < end) {
        first = SlotCopy.purge(databases, first, end - 1);
      }
      first = kept.nextClearBit(end);
    }
    ownership.save(
        new Ownership.Move(Math.max(move.attempt(), switching), Ownership.Role.NONE, 0, 0), slots);
    return kept;
  }

  /// Applies the intents of the transactions that have committed in their home's image.
  public void resolve(Map<Integer, Image> images) {
    for (Hold hold : Participant.intents(transactions, System.currentTimeMillis())) {
      Image home = images.get(hold.home);
      if (home != null && Participant.hasCommitted(home.transactions, hold.id)) {
        hold.applyTo(databases);
        transactions.delete(Participant.intentKey(hold.id));
      }
    }
  }

  /// Removes all keys and transactions, and makes the store own all slots.
  public void clear() {
    databases.clear();
    ownership.clear();
    transactions.deleteRange(KeyRange.all());
  }

  @Override
  public void close() {
    if (snapshot != null) {
      snapshot.close();
    }
  }
}

package dev.varve.sql.storage.changes;

import dev.varve.kv.DirectoryPlace;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Subscription;
import dev.varve.sql.catalog.TaggedRecord;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.txn.WriteSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// How far a subscription has come. It is written in the transactions that change its tables, so no
/// change is applied twice or left out. Positions are the publisher's.
public record SubscriptionProgress(StatementContext context, Subscription subscription) {
  /// The start of a table that has yet to be copied.
  public static final long UNCOPIED = -1;

  /// The position before which all commits have been applied, and the slot from which they came.
  ///
  /// @param history that of the store which has applied them, or 0 if it is unknown
  /// @param place the parts of its [DirectoryPlace], or none
  public record Applied(long position, String slot, long history, List<Long> place) {}

  private Space space() {
    return subscription.spaces().getFirst();
  }

  /// No table has the id 0, whose key holds [Applied].
  private byte[] key(int table) {
    return Keys.start(space()).writeInt(table).toByteArray();
  }

  /// Returns the position 0 if nothing is known yet.
  public Applied applied() {
    byte[] stored = context.read(space(), key(0));
    return stored == null
        ? new Applied(0, "", 0, List.of())
        : TaggedRecord.decode(
            stored,
            in ->
                new Applied(
                    in.number(1),
                    in.text(2),
                    in.number(TaggedRecord.IGNORABLE),
                    in.numbers(TaggedRecord.IGNORABLE + 1)));
  }

  /// Records that the commits before a position have been applied.
  public void advance(long position) {
    save(position, subscription.get(Subscription.Option.SLOT_NAME));
  }

  /// Returns whether this store is a copy of the one that runs the subscription.
  public boolean isCopy() {
    Applied known = applied();
    List<Long> was = known.place;
    return (known.history != 0 && history() != 0 && known.history != history())
        || (!was.isEmpty()
            && storage().isLocal()
            && !new DirectoryPlace(was.get(0), was.get(1), was.get(2), was.get(3))
                .matches(storage().store().place()));
  }

  private Storage storage() {
    return context.transaction().store().storage;
  }

  private List<Long> place() {
    if (!storage().isLocal()) {
      return List.of();
    }
    DirectoryPlace place = storage().store().place();
    return List.of(place.host(), place.path(), place.device(), place.inode());
  }

  /// Lets this store run the subscription.
  public void adopt() {
    Applied applied = applied();
    save(applied.position, applied.slot);
  }

  private long history() {
    return storage().history();
  }

  /// A cluster without a history of its own keeps that of its other site, or else records one that
  /// no restore has.
  private void save(long position, String slot) {
    long known = history() != 0 ? history() : applied().history;
    put(
        0,
        TaggedRecord.encode(out ->
            out.number(1, position)
                .text(2, slot)
                .number(TaggedRecord.IGNORABLE, known == 0 ? 1 : known)
                .numbers(TaggedRecord.IGNORABLE + 1, place())));
  }

  /// Returns the position from which commits apply to each table, by id. Some may have been
  /// dropped.
  public Map<Integer, Long> starts() {
    Map<Integer, Long> starts = new TreeMap<>();
    context.transaction().observe(space());
    try (Entries entries =
        context.entries(space(), KeyRange.closed(key(1), key(Integer.MAX_VALUE)), false)) {
      while (entries.next()) {
        Map.Entry<Integer, Long> start =
            TaggedRecord.decode(
                entries.value().toArray(), in -> Map.entry(in.integer(2), in.number(1)));
        starts.put(start.getKey(), start.getValue());
      }
    }
    return starts;
  }

  /// Adds a table, or changes its start.
  public void start(int table, long position) {
    put(table, TaggedRecord.encode(out -> out.number(1, position).number(2, table)));
  }

  /// Removes a table.
  public void remove(int table) {
    put(table, null);
  }

  private void put(int table, byte @Nullable [] value) {
    SqlTransaction transaction = context.transaction();
    SpaceState state = transaction.state(space());
    transaction.write(state.lock(transaction.writes(state), key(table), WriteSet.WRITE), value, 0);
  }
}

package dev.varve.sql.storage.transfer;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.storage.Participant;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.txn.Transaction;
import dev.varve.sql.type.HashSlots;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// The source's side of a move of tables with [Bands]. It sends the rows of some slots, and the
/// transaction's commit deletes them. Their writers must be kept out from the last round on.
///
/// @threads the transaction's
public final class Departure implements Participant {
  private static final int PAGE_BYTES = 256 << 10;

  /// A page ends after this many rows, even if they all stay.
  private static final int PAGE_READS = 64 << 10;

  /// The input of an [Arrival].
  ///
  /// @param more whether its round has further pages
  public record Page(byte[] rows, int count, boolean more) {
    public static Page read(MessageReader in) {
      return new Page(in.bytes(), in.integer(), in.flag());
    }

    public void write(MessageWriter out) {
      out.bytes(rows).number(count).flag(more);
    }
  }

  private final SqlTransaction transaction;
  private final BitSet slots;
  private final int bands;
  private final int vacated;
  private final RowFeed feed;
  private final Set<SpaceState> series = new HashSet<>();
  private final Object[] value = new Object[1];

  private Departure(SqlTransaction transaction, BitSet slots, int vacated) {
    this.transaction = transaction;
    this.slots = slots;
    this.vacated = vacated;
    bands = Bands.touching(slots);
    if (bands == 0 || (vacated & ~bands) != 0) {
      throw MessageReader.malformed();
    }
    feed = new RowFeed(transaction, this::keys);
    transaction.useReserve();
  }

  /// Returns the transaction's departure, which the first call starts.
  ///
  /// @param vacated the mask of the bands in which the shard keeps no slot
  public static Departure of(SqlTransaction transaction, BitSet slots, int vacated) {
    return transaction.participant(Role.TRANSFERS) instanceof Departure known
        ? known
        : transaction.join(Role.TRANSFERS, new Departure(transaction, slots, vacated));
  }

  /// Returns the tables that move this way.
  public static List<Table> tables(Schema schema) {
    return schema.catalog().distributed().stream().filter(table -> table.space().banded()).toList();
  }

  private KeyRange keys(Space space) {
    int[] all = Bands.in(bands).toArray();
    return KeyRange.of(
        requireNonNull(Bands.keys(space, all[0]).from()),
        requireNonNull(Bands.keys(space, all[all.length - 1]).to()));
  }

  /// Returns the next page of the running round, or else the first of a new one.
  public Page nextPage(StatementContext context) {
    if (feed.isBetweenRounds()) {
      startRound(context);
    }
    MessageWriter page = new MessageWriter();
    TableRows rows = null;
    int count = 0;
    for (int read = 0; page.size() < PAGE_BYTES && read < PAGE_READS; read++) {
      RowFeed.Part part = feed.next();
      if (part == null) {
        return new Page(page.toBytes(), count, false);
      }
      if (rows == null || rows.table.id() != part.table()) {
        rows = Arrival.rows(context, part.table());
      }
      count += send(context, rows, part, page) ? 1 : 0;
    }
    return new Page(page.toBytes(), count, true);
  }

  private void startRound(StatementContext context) {
    List<Table> tables = tables(context.schema());
    for (Table table : tables) {
      TableRows rows = Arrival.rows(context, table.id());
      transaction.tables().dropBands(rows, vacated);
      transaction.saveCounters(rows.writes);
      if (table.series() != null && series.add(SpaceState.of(rows.writes))) {
        transaction.tables().changesOf(table.space()).removed.add(Long.MIN_VALUE, Long.MAX_VALUE);
        suspendRetention(SpaceState.of(rows.writes));
      }
    }
    feed.startRound(tables);
  }

  /// Retention takes no locks on slots, so it could delete a row after the last round.
  private void suspendRetention(SpaceState state) {
    state.copiedBands.add(bands);
    List<Transaction> evicting =
        state.owners().stream()
            .filter(owner -> ((SqlTransaction) owner).purpose() == SqlTransaction.Purpose.EVICT)
            .toList();
    while (!Collections.disjoint(evicting, state.owners())) {
      transaction.session().check();
      LockSupport.parkNanos(1_000_000);
    }
  }

  /// Returns false if the row stays.
  private boolean send(
      StatementContext context, TableRows rows, RowFeed.Part part, MessageWriter page) {
    Table table = rows.table;
    byte[] key = part.rows().key();
    ByteSlice slice = part.rows().value();
    boolean whole = Bands.has(vacated, Bands.ofKey(table.space(), key));
    assert !whole || leaves(table, slice) : "a vacated band has a row of another slot";
    if (!whole && !leaves(table, slice)) {
      return false;
    }
    byte[] stored = slice.toArray();
    page.number(table.id()).flag(part.adds()).bytes(key).bytes(stored);
    rows.writes.rowDelta += part.adds() ? -1 : 1;
    if (part.adds()) {
      rows.erase(context, key, stored, !whole);
    }
    return true;
  }

  private boolean leaves(Table table, ByteSlice row) {
    RowCodec.decode(
        table, row, null, new int[] {requireNonNull(table.distribution()).column()}, value, 0);
    return slots.get(HashSlots.of(value[0]));
  }

  @Override
  public void rollBack(long[] mark, int statement, boolean releasesLocks) {
    // A move that fails is never continued.
  }

  @Override
  public CompletableFuture<Void> commit(Supplier<CompletableFuture<Void>> rest) {
    assert feed.isBetweenRounds() : "committed a move within a round";
    // The engines need not keep the deleted rows for its snapshots.
    feed.close();
    return rest.get();
  }

  @Override
  public void close() {
    feed.close();
    series.forEach(state -> state.copiedBands.remove(bands));
  }
}

package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryCodec;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.storage.row.TimeRanges;
import dev.varve.sql.txn.AdvisoryLocks;
import dev.varve.sql.txn.ExclusionClaims;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.txn.WriteSetContents;
import dev.varve.sql.type.Names;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes the *image* of a transaction: all that is needed to hold its locks and to commit it
/// without its session. [PreparedReplay] reads it, and `docs/format/sql-prepared.md` describes it.
final class PreparedImage {
  static final int CREATED = 1;
  static final int OLDER_ENTRY = 2;
  static final int SEQUENCE = 3;
  static final int SET = 4;
  static final int LOCK = 5;
  static final int WRITE = 6;
  static final int CLAIM = 7;
  static final int TABLE = 8;
  static final int TIMES = 9;
  static final int READ = 10;
  static final int ADVISORY = 11;
  static final int PIECE = 12;
  static final int ENTRY = 13;

  private static final int CHUNK_BYTES = 48 << 10;

  private final SqlTransaction transaction;
  private final Schema schema;
  private final Consumer<byte[]> chunks;
  private MessageWriter out = new MessageWriter();

  /// @param chunks receives all chunks but the last
  PreparedImage(SqlTransaction transaction, Consumer<byte[]> chunks) {
    this.transaction = transaction;
    this.chunks = chunks;
    schema = transaction.schemaOver(transaction.store.schema());
  }

  /// Returns the last chunk.
  byte[] write() {
    SessionResources resources = SessionResources.find(transaction);
    if (resources != null && resources.needsSession()) {
      throw PreparedTransactions.unsupported(
          "used LISTEN, UNLISTEN or NOTIFY, or exported a snapshot");
    }
    definitions();
    for (Participant.Role role : Participant.Role.values()) {
      Optional.ofNullable(transaction.participant(role))
          .ifPresent(each -> each.save(piece -> start(PIECE).choice(role).bytes(piece)));
    }
    transaction.tables().all().forEach(this::table);
    transaction.writeSets().forEach(this::set);
    transaction.tables().all().forEach(this::claims);
    transaction
        .tables()
        .seriesChanges()
        .forEach((space, changes) -> {
          times(space, false, changes.written);
          times(space, true, changes.removed);
        });
    if (transaction.reads != null) {
      transaction.reads.forEach(
          (space, range) -> start(READ, space).bytes(range.from()).bytes(range.to()));
    }
    for (AdvisoryLocks.Request lock : transaction.locks().advisory().ofTransaction()) {
      start(ADVISORY).number(lock.key()).flag(lock.pair()).flag(lock.shared());
    }
    return out.toBytes();
  }

  private MessageWriter start(int code) {
    if (out.size() >= CHUNK_BYTES) {
      transaction.interrupts.check();
      chunks.accept(out.toBytes());
      out = new MessageWriter();
    }
    return out.code(code);
  }

  private MessageWriter start(int code, Space space) {
    return start(code)
        .number(space.id())
        .text(space.engine().keyspace().toUpperCase(Locale.ROOT))
        .code((space.columnar() ? 1 : 0) | (space.banded() ? 2 : 0));
  }

  private void definitions() {
    transaction.obsolete.forEach(space -> start(CREATED, space));
    Catalog catalog = schema.catalog();
    for (Catalog.Change change : catalog.changesSince(catalog.base())) {
      requireOrdinary(change.before());
      requireOrdinary(change.after());
      start(ENTRY)
          .number(change.id())
          .bytes(change.after() == null ? null : EntryCodec.encode(change.after()));
    }
    for (SequenceCounter counter : transaction.sequences) {
      Sequence sequence = counter.sequence();
      if (transaction.created(sequence.space())) {
        start(SEQUENCE, sequence.space())
            .number(sequence.id())
            .number(counter.position().last())
            .flag(counter.position().called());
      } else {
        // After a restart, other transactions must not get the values of the prepared rows.
        new SequenceRecords(transaction.store).makeDurable(counter, counter.position().called());
      }
    }
  }

  private void requireOrdinary(@Nullable Entry entry) {
    int temporary = schema.path().temporary();
    if (entry != null
        && temporary != 0
        && (entry.namespace() == temporary || entry.id() == temporary)) {
      throw PreparedTransactions.unsupported("changed temporary objects");
    }
    if (entry != null && entry.flags().contains(Entry.Flag.SYNCED)) {
      throw PreparedTransactions.unsupported(
          "changed or locked the synced table " + Names.quote(entry.name()));
    }
  }

  /// The commit needs only the tables of the column store and those with derived indexes.
  private void table(TableRows rows) {
    Table table = rows.table;
    requireOrdinary(schema.catalog().find(table.id()));
    if (table.space().columnar() || transaction.recordedChanges) {
      start(TABLE).number(table.id()).flag(transaction.recordedChanges);
    }
  }

  private void set(WriteSet set) {
    SpaceState state = SpaceState.of(set);
    List<LockMode> modes = transaction.locks().modes(state);
    start(SET, state.space)
        .number(state.lastRowId.get())
        .number(state.lastAutoIncrement.get())
        .flag(transaction.counted().contains(set))
        .number(set.rowDelta)
        .flag(state.isExclusive(transaction))
        .list(modes, out::choice);
    WriteSetContents.forEach(
        set,
        (key, locks, version) -> {
          if (version != null) {
            start(WRITE).bytes(key).code(locks).bytes(version.value());
          } else if (locks != 0) {
            start(LOCK).bytes(key).code(locks);
          }
        });
  }

  /// A table whose definition has changed is locked as a whole, and needs no claims.
  private void claims(TableRows rows) {
    for (Index index : rows.table.indexes()) {
      WriteSet set = transaction.findWrites(index.space());
      if (set == null
          || rows.writes.space.isExclusive(transaction)
          || transaction.created(index.space())) {
        continue;
      }
      for (ExclusionClaims.Claim claim : SpaceState.of(set).claims.of(set)) {
        start(CLAIM)
            .number(rows.table.id())
            .number(index.id())
            .bytes(claim.group())
            .bytes(claim.lock())
            .number(claim.values().length);
        for (int part = 0; part < claim.values().length; part++) {
          out.bytes(
              index
                  .type(rows.table, part)
                  .definition()
                  .toBytes(requireNonNull(claim.values()[part])));
        }
      }
    }
  }

  private void times(Space space, boolean removed, TimeRanges times) {
    for (int i = 0; i < times.size(); i++) {
      start(TIMES, space).flag(removed).number(times.low(i)).number(times.high(i));
    }
  }
}

package dev.varve.sql.storage;

import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryCodec;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.txn.AdvisoryLocks;
import dev.varve.sql.txn.ExclusionClaims;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.txn.WriteSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Fills a new transaction from a [PreparedImage]: a *holder* with its locks, reads and written
/// keys, or a transaction that commits its changes under the holder's locks.
final class PreparedReplay {
  private static final byte[] ANY_VALUE = {};

  private record Position(Space space, int id, long last, boolean called) {}

  final SqlTransaction transaction;

  private final SqlStore store;
  private final boolean holds;
  private final Set<Space> created = new HashSet<>();
  private final Map<Integer, byte @Nullable []> entries = new HashMap<>();
  private final List<Position> sequences = new ArrayList<>();
  private final List<Integer> tables = new ArrayList<>();
  private Catalog catalog;
  private EntryCodec.Decoder decoder = EntryCodec::decode;

  /// The set of the keys that follow, or null if they are left out.
  private @Nullable WriteSet set;

  PreparedReplay(SqlStore store, Interrupts session, boolean holds) {
    this.store = store;
    this.holds = holds;
    catalog = store.schema().catalog();
    transaction =
        store.begin(holds ? Isolation.SERIALIZABLE : Isolation.READ_COMMITTED, false, session);
    transaction.waits = false;
    transaction.inheritsLocks = true;
    transaction.changesRows = true;
    var _ = transaction.nextStatement();
  }

  void read(byte[] chunk) {
    for (MessageReader in = new MessageReader(chunk); in.hasMore(); ) {
      switch (in.code()) {
        case PreparedImage.CREATED ->
            created.add(holds ? space(in) : transaction.create(space(in)));
        case PreparedImage.ENTRY -> entries.put(in.integer(), in.optionalBytes());
        case PreparedImage.OLDER_ENTRY -> {
          decoder = store.older::entry;
          entries.put(in.integer(), in.optionalBytes());
        }
        case PreparedImage.SEQUENCE ->
            sequences.add(new Position(space(in), in.integer(), in.number(), in.flag()));
        case PreparedImage.SET -> openSet(in);
        case PreparedImage.LOCK -> lock(in.bytes(), in.code());
        case PreparedImage.WRITE -> write(in.bytes(), in.code(), in.optionalBytes());
        case PreparedImage.CLAIM ->
            claim(in.integer(), in.integer(), in.bytes(), in.bytes(), in.list(in::bytes));
        case PreparedImage.TABLE -> {
          tables.add(in.integer());
          transaction.recordedChanges = in.flag();
        }
        case PreparedImage.TIMES -> {
          SeriesChanges changes = transaction.tables().changesOf(space(in));
          (in.flag() ? changes.removed : changes.written).add(in.number(), in.number());
        }
        case PreparedImage.READ ->
            transaction.noteRead(
                space(in), KeyRange.atLeast(in.bytes()).intersect(KeyRange.lessThan(in.bytes())));
        case PreparedImage.ADVISORY ->
            advisory(new AdvisoryLocks.Request(in.number(), in.flag(), in.flag()));
        case PreparedImage.PIECE -> piece(in.choice(Participant.Role.class), in.bytes());
        default -> throw MessageReader.malformed();
      }
    }
  }

  private static Space space(MessageReader in) {
    int id = in.integer();
    TableEngine engine = TableEngine.ofKeyspace(in.text());
    int layout = in.code();
    return new Space(id, engine, (layout & 1) != 0, (layout & 2) != 0);
  }

  /// No other transaction sees a new space. The space of an unfinished index is gone after a
  /// restart.
  private @Nullable SpaceState find(Space space) {
    if (space.id() == 0) {
      return store.catalog();
    }
    if (space.equals(LargeObjectPages.SPACE) || PieceReference.isSpace(space)) {
      return store.open(space);
    }
    return holds && created.contains(space) ? null : store.find(space);
  }

  private void openSet(MessageReader in) {
    SpaceState state = find(space(in));
    long lastRowId = in.number();
    long lastAutoIncrement = in.number();
    boolean counted = in.flag();
    long rowDelta = in.number();
    boolean exclusive = in.flag();
    List<LockMode> modes = in.list(() -> in.choice(LockMode.class));
    set = null;
    if (state == null) {
      return;
    }
    state.lastRowId.accumulateAndGet(lastRowId, Math::max);
    state.lastAutoIncrement.accumulateAndGet(lastAutoIncrement, Math::max);
    set = holds && exclusive ? state.lockExclusive(transaction) : transaction.writes(state);
    set.rowDelta = rowDelta;
    if (counted) {
      transaction.saveCounters(set);
    }
    modes.forEach(mode -> transaction.locks().inherit(state, mode));
  }

  private void lock(byte[] key, int locks) {
    if (set != null && holds) {
      set.space.lock(set, key, locks);
    }
  }

  private void write(byte[] key, int locks, byte @Nullable [] value) {
    if (set != null) {
      transaction.write(
          set.space.lock(set, key, holds ? locks : 0),
          holds && value != null ? ANY_VALUE : value,
          0);
    }
  }

  private void claim(int tableId, int indexId, byte[] group, byte[] lock, List<byte[]> parts) {
    if (holds) {
      Table table = store.schema().table(tableId);
      Index index = table.index(indexId);
      Object[] values = new Object[parts.size()];
      Arrays.setAll(
          values,
          i -> index.type(table, i).definition().fromBytes(parts.get(i), 0, parts.get(i).length));
      SpaceState state = transaction.state(index.space());
      state.claims.inherit(
          new ExclusionClaims.Claim(transaction.writes(state), group, lock, values));
    }
  }

  private void advisory(AdvisoryLocks.Request lock) {
    if (holds) {
      transaction.locks().advisory().inherit(lock);
    }
  }

  private void piece(Participant.Role role, byte[] piece) {
    if (!holds) {
      store.features.forEach(feature -> feature.restore(transaction, role, piece));
    }
  }

  /// Follows the last chunk, because an entry may need later ones.
  void applyEntries() {
    if (!entries.isEmpty()) {
      List.copyOf(entries.keySet()).forEach(this::entry);
      transaction.changedSchema = transaction.interrupts.schema(catalog);
    }
  }

  /// Adds what needs the whole catalog, and commits.
  void commit() {
    applyEntries();
    for (Position each : sequences) {
      Entry entry = catalog.find(each.id);
      if (entry != null
          && entry.definition() instanceof Sequence sequence
          && sequence.space().equals(each.space)) {
        SequenceRecords records = new SequenceRecords(store);
        records.create(sequence);
        records.counter(sequence).set(sequence, each.last, each.called);
        transaction.sequences = Lazy.add(transaction.sequences, records.counter(sequence));
      }
    }
    Schema schema = transaction.schema();
    for (int id : tables) {
      Optional.ofNullable(schema.findTable(id)).ifPresent(table -> transaction.rows(table, schema));
    }
    transaction.commit();
  }

  /// Applies the change of an entry, after those of the types that it uses.
  private @Nullable Entry entry(int id) {
    if (entries.containsKey(id)) {
      byte[] bytes = entries.remove(id);
      Entry entry =
          bytes == null ? null : decoder.decode(bytes, oid -> UserTypes.find(oid, this::entry));
      catalog = catalog.with(id, entry);
    }
    return catalog.find(id);
  }
}

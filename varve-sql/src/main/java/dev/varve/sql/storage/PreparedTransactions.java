package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.ValueCodec;
import dev.varve.sql.type.time.DateTimes;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The transactions that `PREPARE TRANSACTION` has detached from their sessions.
///
/// Preparing stores an [image][PreparedImage], from which a holder takes over the locks, just as
/// after a restart. Another transaction commits the image, so the locks survive a failed commit.
///
/// @threads safe
public final class PreparedTransactions {
  private static final int NAME_BYTES_MAX = 199;

  /// Describes a prepared transaction.
  ///
  /// @param number identifies its records
  /// @param micros when it was prepared
  /// @param lastId the highest id that its new entries and spaces can have
  public record Header(
      long number,
      String name,
      String owner,
      int database,
      long micros,
      long transactionId,
      int lastId) {}

  /// @param busy whether a session is preparing or finishing it
  private record Held(Header header, SqlTransaction holder, AtomicBoolean busy) {}

  /// Deletes the header in the batch that commits the changes.
  private record Outcome(PreparedRecords records, Header header, Runnable unlock)
      implements Participant {
    @Override
    public CompletableFuture<Void> commit(Supplier<CompletableFuture<Void>> rest) {
      CompletableFuture<Void> durable = rest.get();
      unlock.run();
      return durable;
    }

    @Override
    public void rollBack(long[] mark, int statement, boolean releasesLocks) {}

    @Override
    public boolean hasChanges() {
      return true;
    }

    @Override
    public void addRecords(WriteBatch batch) {
      records.delete(batch, header);
    }
  }

  private final SqlStore store;
  private final PreparedRecords records;
  private final AtomicLong lastNumber = new AtomicLong();
  private final Map<String, Held> held = new ConcurrentHashMap<>();

  /// The holders whose reads have been validated. The commit lock guards them.
  private final Set<SqlTransaction> validated = new HashSet<>();

  PreparedTransactions(SqlStore store) {
    this.store = store;
    records = new PreparedRecords(store);
  }

  /// Returns the error for a transaction that has done something which cannot be prepared.
  public static SqlException unsupported(String deed) {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED, "cannot PREPARE a transaction that has " + deed);
  }

  /// Lists those of all databases, oldest first.
  public List<Header> list() {
    return records.headers();
  }

  /// Takes their locks again. It must precede sessions and upkeep.
  public void recover() {
    if (store.isReadOnly()) {
      return;
    }
    List<Long> unused = records.numbers();
    lastNumber.set(unused.isEmpty() ? 0 : unused.getLast());
    for (Header header : list()) {
      unused.remove(Long.valueOf(header.number));
      var _ = store.reserveIds(header.lastId);
      PreparedReplay replay = newHolder(header);
      records.forEachChunk(header, replay::read);
      replay.applyEntries();
      replay.transaction.hold(header.transactionId);
      held.put(header.name, new Held(header, replay.transaction, new AtomicBoolean()));
      validated.add(replay.transaction);
    }
    unused.forEach(records::deleteChunks);
  }

  private PreparedReplay newHolder(Header header) {
    Settings settings = new Settings();
    Interrupts session = new Interrupts(settings, new Activity(settings, 0));
    session.enterDatabase(header.database);
    return new PreparedReplay(store, session, true);
  }

  /// Prepares a transaction, and closes it even on failure.
  public void prepare(SqlTransaction transaction, String name) {
    Held own = null;
    try (transaction) {
      transaction.requireOpen();
      store.requireLeader("prepared transactions");
      transaction.participants.forEach(Participant::prepare);
      Interrupts session = transaction.interrupts;
      Header header =
          new Header(
              lastNumber.incrementAndGet(),
              name,
              session.caller().user(),
              session.activity().database(),
              DateTimes.micros(Instant.now()),
              transaction.id(),
              store.reserveIds(0));
      IdLimit.reserve(store);
      PreparedReplay replay = newHolder(header);
      own = admit(new Held(header, replay.transaction, new AtomicBoolean(true)));
      replay.transaction.hold(header.transactionId);
      int[] count = {0};
      byte[] last =
          new PreparedImage(
                  transaction,
                  chunk -> {
                    store.committer.write(records.putChunk(header, count[0]++, chunk));
                    replay.read(chunk);
                  })
              .write();
      replay.read(last);
      replay.applyEntries();
      decide(transaction, own, records.putChunk(header, count[0], last));
      awaitDurable();
    } finally {
      if (own != null) {
        settle(own);
      }
    }
  }

  private synchronized Held admit(Held added) {
    String name = added.header.name;
    if (name.length() > NAME_BYTES_MAX || ValueCodec.utf8(name).length > NAME_BYTES_MAX) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "a transaction identifier can have at most " + NAME_BYTES_MAX + " bytes");
    }
    if (held.size() >= SettingTable.PREPARED_TRANSACTIONS_MAX) {
      throw new SqlException(
              SqlState.OUT_OF_MEMORY, "maximum number of prepared transactions reached")
          .withHint("Commit or roll back those in pg_prepared_xacts.");
    }
    if (held.putIfAbsent(name, added) != null) {
      throw error(SqlState.DUPLICATE_OBJECT, name, "already exists");
    }
    return added;
  }

  private static SqlException error(SqlState state, String name, String problem) {
    return new SqlException(
        state, "prepared transaction with identifier " + Names.quote(name) + " " + problem);
  }

  /// A serializable transaction counts as running at its commit, so its reads must stay valid until
  /// then.
  private void decide(SqlTransaction transaction, Held own, WriteBatch batch) {
    records.putHeader(batch, own.header);
    store.committer.serially(() -> {
      transaction.validate();
      if (transaction.reads != null
          && validated.stream().anyMatch(transaction.reads::isWrittenBy)) {
        throw transaction.conflict();
      }
      transaction.interrupts.zoneLags.write(store, batch, transaction.schemaOver(store.schema()));
      store.committer.write(batch);
      validated.add(own.holder);
    });
  }

  /// Returns whether a serializable one has read what a transaction writes. The caller holds the
  /// commit lock.
  boolean haveRead(SqlTransaction writer) {
    return !validated.isEmpty()
        && validated.stream().anyMatch(each -> requireNonNull(each.reads).isWrittenBy(writer));
  }

  /// Commits or rolls back. After a failure, the transaction is still prepared if it is still
  /// listed.
  ///
  /// @param check throws if the caller may not finish it
  public void finish(String name, boolean commit, Consumer<Header> check) {
    store.requireLeader("prepared transactions");
    if (store.isReadOnly()) {
      throw error(
          SqlState.READ_ONLY_SQL_TRANSACTION, name, "cannot be finished in a read-only store");
    }
    Held own = held.get(name);
    if (own == null) {
      throw error(SqlState.UNDEFINED_OBJECT, name, "does not exist");
    }
    check.accept(own.header);
    if (!own.busy.compareAndSet(false, true)) {
      throw error(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, name, "is busy");
    }
    try {
      if (commit) {
        commit(own);
      } else {
        WriteBatch batch = new WriteBatch().markFreesSpace();
        records.delete(batch, own.header);
        store.committer.write(batch);
        awaitDurable();
      }
    } finally {
      settle(own);
    }
  }

  private void commit(Held own) {
    PreparedReplay replay = new PreparedReplay(store, own.holder.interrupts, false);
    try (SqlTransaction transaction = replay.transaction) {
      transaction.join(
          Participant.Role.PREPARED,
          new Outcome(
              records,
              own.header,
              () -> {
                own.holder.succeeded = true;
                release(own);
              }));
      // Its image has taken as much space, which the commit frees.
      transaction.useReserve();
      records.forEachChunk(own.header, replay::read);
      replay.commit();
    }
  }

  private void awaitDurable() {
    try {
      store.committer.lastDurable().join();
    } catch (CompletionException e) {
      throw new SqlException(
          SqlState.IO_ERROR, "the change may not be durable: " + e.getMessage(), e);
    }
  }

  /// Makes the state in memory follow the stored one.
  private void settle(Held own) {
    if (records.has(own.header)) {
      own.busy.set(false);
    } else {
      release(own);
      held.remove(own.header.name);
      records.deleteChunks(own.header.number);
    }
  }

  private void release(Held own) {
    store.committer.serially(() -> {
      validated.remove(own.holder);
    });
    own.holder.close();
  }

  /// Frees their memory. They stay prepared.
  void close() {
    held.values().forEach(each -> each.holder.close());
  }
}

package dev.varve.sql.storage.changes;

import static dev.varve.sql.storage.changes.LoggedCommit.CHUNK_BYTES;
import static java.util.Objects.requireNonNull;

import dev.varve.kv.Varints;
import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.Participant;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.commit.Contributor;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.time.DateTimes;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The records of one transaction. Full chunks go to their final place at once, and the commit adds
/// the rest, so a transaction of any size holds one chunk in memory.
final class ChangeBuffer implements Participant, Contributor {
  final int database;

  /// The last description of each table among the records.
  private final Map<Integer, byte[]> described = new HashMap<>();

  private final ChangeLog log;
  private final SqlTransaction transaction;
  private byte[] tail = new byte[512];
  private int used;
  private long chunks;

  /// The number under which the chunks are stored, or 0 before the first.
  private long stream;

  /// The position after the commit, once it has one.
  private long end;

  private ChangeBuffer(SqlTransaction transaction, int database) {
    this.transaction = transaction;
    this.database = database;
    log = ChangeLog.of(transaction.store());
  }

  static ChangeBuffer of(SqlTransaction transaction, int database) {
    return transaction.participant(Participant.Role.CHANGES) instanceof ChangeBuffer known
        ? known
        : transaction.join(Participant.Role.CHANGES, new ChangeBuffer(transaction, database));
  }

  long length() {
    return chunks * CHUNK_BYTES + used;
  }

  /// Adds the encoded [Routes] of a table, unless they still hold.
  void describe(int table, byte[] routes) {
    if (!Arrays.equals(described.get(table), routes)) {
      number('R').number(table).value(routes);
      described.put(table, routes);
    }
  }

  ChangeBuffer number(int number) {
    Varints.put(this::put, Integer.toUnsignedLong(number));
    return this;
  }

  private void put(int next) {
    makeSpace();
    tail[used++] = (byte) next;
  }

  ChangeBuffer value(byte @Nullable [] value) {
    return value == null ? number(0) : number(value.length + 1).append(value);
  }

  ChangeBuffer append(byte[] value) {
    for (int done = 0; done < value.length; ) {
      makeSpace();
      int count = Math.min(value.length - done, tail.length - used);
      System.arraycopy(value, done, tail, used, count);
      used += count;
      done += count;
    }
    return this;
  }

  private void makeSpace() {
    if (used == CHUNK_BYTES) {
      stream = stream == 0 ? log.newStream() : stream;
      log.write(
          new WriteBatch()
              .put(log.keyspace(), LogKey.OPEN.of(stream), new byte[0])
              .put(log.keyspace(), LogKey.CHUNK.of(stream, chunks), tail));
      chunks++;
      used = 0;
    } else if (used == tail.length) {
      transaction.charge(used);
      tail = Arrays.copyOf(tail, 2 * used);
    }
  }

  @Override
  public void contribute(WriteBatch batch, long number) {
    log.append(this, batch);
  }

  void addTo(WriteBatch batch, long position) {
    end = position;
    long xid = transaction.id();
    boolean replicated = transaction.purpose() == SqlTransaction.Purpose.REPLICATE;
    LoggedCommit commit =
        new LoggedCommit(
            end,
            database,
            (int) xid,
            DateTimes.micros(Instant.now()),
            replicated,
            length(),
            stream,
            Arrays.copyOf(tail, used));
    batch.put(log.keyspace(), LogKey.COMMIT.of(end), commit.encode());
    if (stream != 0) {
      batch.delete(log.keyspace(), LogKey.OPEN.of(stream));
      batch.put(log.keyspace(), LogKey.LARGE.of(end, stream), new byte[0]);
    }
  }

  @Override
  public long[] mark(Point point) {
    return new long[] {chunks, used};
  }

  @Override
  public void rollBack(long[] mark, int statement, boolean releasesLocks) {
    long full = mark.length == 0 ? 0 : mark[0];
    if (full < chunks) {
      tail = requireNonNull(log.keyspace().get(LogKey.CHUNK.of(stream, full)));
    }
    chunks = full;
    used = mark.length == 0 ? 0 : (int) mark[1];
    described.clear();
  }

  @Override
  public void save(Consumer<byte[]> pieces) {
    for (long chunk = 0; chunk < chunks; chunk++) {
      pieces.accept(requireNonNull(log.keyspace().get(LogKey.CHUNK.of(stream, chunk))));
    }
    pieces.accept(Arrays.copyOf(tail, used));
  }

  @Override
  public boolean hasChanges() {
    return length() > 0;
  }

  @Override
  public CompletableFuture<Void> commit(Supplier<CompletableFuture<Void>> rest) {
    CompletableFuture<Void> durable = rest.get();
    log.reached(end);
    return durable;
  }

  /// After a replicated commit with an unknown outcome, the storage rejects the deletion.
  @Override
  public void close() {
    try {
      if (stream != 0 && log.keyspace().contains(LogKey.OPEN.of(stream))) {
        log.discard(stream);
      }
      log.slots.enforceLimits();
    } catch (VarveException _) {
      // The store is closed or has failed. The next open does both.
    }
  }
}

package dev.varve.store.commit;

import dev.varve.kv.MutationReader;
import dev.varve.txn.TouchedKeys;
import dev.varve.txn.TransactionLife;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// What a prepared transaction keeps others from until it is resolved.
///
/// @threads safe
final class PreparedHold {
  private final String id;
  private final long preparedMillis;
  private final long byteSize;
  private final TouchedKeys writes;
  private final TouchedKeys dependencies;
  private final TransactionLife life;
  private final CountDownLatch resolved = new CountDownLatch(1);

  /// @param life has its locks, and ends with it
  PreparedHold(String id, PreparedRecord record, TransactionLife life) {
    this.id = id;
    this.preparedMillis = record.preparedMillis();
    this.byteSize = record.bytes().length;
    this.writes = TouchedKeys.of(record.writes());
    this.dependencies = TouchedKeys.of(record.held());
    this.life = life;
  }

  String id() {
    return id;
  }

  long preparedMillis() {
    return preparedMillis;
  }

  long byteSize() {
    return byteSize;
  }

  TransactionLife life() {
    return life;
  }

  /// The numbers of the keyspaces that it holds something of.
  Set<Integer> keyspaces() {
    Set<Integer> all = new HashSet<>(writes.keyspaces());
    all.addAll(dependencies.keyspaces());
    return all;
  }

  /// Whether a commit of these mutations has to wait.
  boolean holds(byte[] array, int from, int end) {
    MutationReader reader = new MutationReader();
    return writes.meets(reader.reset(array, from, end))
        || dependencies.meets(reader.reset(array, from, end));
  }

  /// Whether another one cannot be prepared beside it.
  boolean excludes(PreparedRecord other) {
    // Each may be committed before the other, so neither may write what the other depends on.
    return writes.meets(other.writes())
        || dependencies.meets(other.writes())
        || writes.meets(other.held());
  }

  /// Tells those who wait that it is resolved.
  void resolved() {
    resolved.countDown();
  }

  /// Waits for so long, or until it is resolved; answers whether it is.
  ///
  /// @throws InterruptedException when the thread is interrupted meanwhile
  boolean await(long nanos) throws InterruptedException {
    return resolved.await(nanos, TimeUnit.NANOSECONDS);
  }
}

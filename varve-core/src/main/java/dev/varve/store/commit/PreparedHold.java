package dev.varve.store.commit;

import dev.varve.kv.MutationReader;
import dev.varve.txn.TransactionLife;
import java.util.HashSet;
import java.util.List;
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
  private final Set<Integer> keyspaces = new HashSet<>();
  private final TransactionLife life;
  private final CountDownLatch resolved = new CountDownLatch(1);

  /// @param life has its locks, and ends with it
  PreparedHold(String id, PreparedRecord record, TransactionLife life) {
    this.id = id;
    this.preparedMillis = record.preparedMillis();
    this.byteSize = record.bytes().length;
    for (MutationReader mutations : List.of(record.writes(), record.held())) {
      while (mutations.next()) {
        keyspaces.add(mutations.keyspace());
      }
    }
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
    return keyspaces;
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

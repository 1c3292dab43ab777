package dev.varve.rigs;

import dev.varve.kv.Counter;
import dev.varve.kv.Isolation;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Accounts in several keyspaces, between which money moves.
///
/// @threads safe
final class Bank {
  private static final int ACCOUNTS = 12;
  private static final long EACH = 100;

  /// What all accounts have together, at every moment.
  static final long MONEY = ACCOUNTS * EACH;

  private static final int AMOUNT_MAX = 20;

  private final Store store;
  private final List<Keyspace> keyspaces;
  private final Isolation level;

  /// @param keyspaces where the accounts are, by turns; always the same in the same order
  Bank(Store store, List<Keyspace> keyspaces, Isolation level) {
    this.store = store;
    this.keyspaces = keyspaces;
    this.level = level;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private Keyspace keyspace(int account) {
    return keyspaces.get(account % keyspaces.size());
  }

  private static byte[] key(int account) {
    return bytes("account " + account);
  }

  private static byte[] movedKey(int thread) {
    return bytes("moved by " + thread);
  }

  private static long number(byte @Nullable [] value) {
    return value == null ? 0 : Counter.decode(value);
  }

  /// Opens the accounts, all at once, where there are none.
  void open() {
    if (keyspace(0).get(key(0)) == null) {
      WriteBatch batch = new WriteBatch();
      for (int i = 0; i < ACCOUNTS; i++) {
        batch.put(keyspace(i), key(i), Counter.encode(EACH));
      }
      store.write(batch);
    }
  }

  /// How often a thread has moved money.
  long moved(int thread) {
    return number(keyspaces.getLast().get(movedKey(thread)));
  }

  /// What all accounts have at one moment.
  long total() {
    try (Snapshot snapshot = store.snapshot()) {
      long total = 0;
      for (int i = 0; i < ACCOUNTS; i++) {
        total += number(keyspace(i).at(snapshot).get(key(i)));
      }
      return total;
    }
  }

  /// Moves money from one account to another, if there is as much; answers how often this thread
  /// has tried to, this time included.
  long move(int thread, SplittableRandom random) {
    int from = random.nextInt(ACCOUNTS);
    int to = (from + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
    long amount = random.nextInt(AMOUNT_MAX);
    boolean locks = level == Isolation.READ_COMMITTED || random.nextInt(3) == 0;
    Long done =
        store.transact(
            level,
            transaction -> {
              // The lesser first, or two that lock both would wait for each other.
              for (int account : new int[] {Math.min(from, to), Math.max(from, to)}) {
                if (locks) {
                  var _ = transaction.getForUpdate(keyspace(account), key(account));
                }
              }
              long has = number(transaction.get(keyspace(from), key(from)));
              if (has >= amount) {
                var _ = transaction.put(keyspace(from), key(from), Counter.encode(has - amount));
                long other = number(transaction.get(keyspace(to), key(to)));
                var _ = transaction.put(keyspace(to), key(to), Counter.encode(other + amount));
              }
              long moved = number(transaction.get(keyspaces.getLast(), movedKey(thread))) + 1;
              var _ = transaction.put(keyspaces.getLast(), movedKey(thread), Counter.encode(moved));
              return moved;
            });
    return Objects.requireNonNull(done);
  }
}

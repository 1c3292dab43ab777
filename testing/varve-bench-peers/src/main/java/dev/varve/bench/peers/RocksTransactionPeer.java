package dev.varve.bench.peers;

import dev.varve.bench.TransactionPeer;
import dev.varve.bench.TransactionalStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// RocksDB with transactions, in its two ways: conflicts are looked for at the commit, or keys are
/// locked as they are written.
public abstract class RocksTransactionPeer implements TransactionPeer {
  private final RocksPeer plain = new RocksPeer();
  private final boolean locks;

  private RocksTransactionPeer(boolean locks) {
    this.locks = locks;
  }

  /// `OptimisticTransactionDB`.
  public static final class Optimistic extends RocksTransactionPeer {
    /// Made by [java.util.ServiceLoader].
    public Optimistic() {
      super(false);
    }
  }

  /// `TransactionDB`.
  public static final class Locking extends RocksTransactionPeer {
    /// Made by [java.util.ServiceLoader].
    public Locking() {
      super(true);
    }
  }

  @Override
  public String name() {
    return locks ? "RocksDB locks" : "RocksDB optim";
  }

  @Override
  public Set<Trait> traits() {
    return plain.traits();
  }

  @Override
  public String about() {
    return (locks
            ? "TransactionDB, which locks keys as they are written"
            : "OptimisticTransactionDB, which compares at the commit")
        + ", with a snapshot; "
        + plain.about();
  }

  @Override
  public List<String> jvmFlags() {
    return plain.jvmFlags();
  }

  @Override
  public TransactionalStore open(Path directory, Settings settings) {
    return new RocksTransactionStore(
        directory,
        settings,
        locks ? RocksTransactionStore.Kind.LOCKING : RocksTransactionStore.Kind.OPTIMISTIC);
  }
}

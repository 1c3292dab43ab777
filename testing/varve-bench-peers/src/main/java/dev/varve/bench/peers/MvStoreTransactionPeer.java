package dev.varve.bench.peers;

import dev.varve.bench.TransactionPeer;
import dev.varve.bench.TransactionalStore;
import java.nio.file.Path;
import java.util.Set;

/// H2's MVStore with its `TransactionStore`.
public final class MvStoreTransactionPeer implements TransactionPeer {
  private final MvStorePeer plain = new MvStorePeer();

  /// Made by [java.util.ServiceLoader].
  public MvStoreTransactionPeer() {}

  @Override
  public String name() {
    return "MVStore";
  }

  @Override
  public Set<Trait> traits() {
    return plain.traits();
  }

  @Override
  public String about() {
    return "TransactionStore at the level SNAPSHOT, which locks keys as they are written; "
        + plain.about();
  }

  @Override
  public TransactionalStore open(Path directory, Settings settings) {
    return new MvStoreTransactionStore(directory, settings);
  }
}

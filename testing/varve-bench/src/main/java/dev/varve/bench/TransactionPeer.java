package dev.varve.bench;

import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;

/// Another product, in the way in which it has transactions; found as a [Peer] is.
public interface TransactionPeer extends Product {
  /// All that are here, in the order in which they are listed.
  static List<TransactionPeer> all() {
    return ServiceLoader.load(TransactionPeer.class).stream()
        .map(ServiceLoader.Provider::get)
        .toList();
  }

  @Override
  TransactionalStore open(Path directory, Settings settings);
}

package dev.varve.cli.query;

import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Store;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option that says as of which moment something is read.
final class MomentChoice {
  @Option(names = "--at", paramLabel = "SNAPSHOT", description = "Read from this named snapshot.")
  private @Nullable String snapshot;

  /// The keyspace at the moment.
  KeyspaceView view(Store store, Keyspace keyspace) {
    return snapshot == null ? keyspace : keyspace.at(store.snapshot(snapshot));
  }
}

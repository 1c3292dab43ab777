package dev.varve.store;

import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.MutationReader;
import dev.varve.kv.ProgressListener;
import dev.varve.log.LogRecovery;
import dev.varve.log.MalformedCommitException;
import dev.varve.log.RecordKind;
import dev.varve.log.RecoveredLog;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.Catalog;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.KeyspaceTable;
import dev.varve.store.state.MutationApplier;
import dev.varve.store.state.StoredOptions;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Applies the commits of the log that the engines' files lack.
///
/// @threads one at a time
final class LogReplay {
  private final StoreCore core;
  private final Catalog catalog;
  private final ReplayMemory memory;
  private final MutationReader reader = new MutationReader();
  private int untilPrefetch;

  /// The id of a keyspace whose files have the current commit, or -1.
  private int flushedKeyspace;

  private LogReplay(StoreCore core, Catalog catalog, ReplayMemory memory) {
    this.core = core;
    this.catalog = catalog;
    this.memory = memory;
  }

  /// Replays the log into the store's loaded engines.
  ///
  /// @param mayFlush whether engines may write files when the log does not fit in memory
  /// @throws IOException when an I/O error occurs
  static RecoveredLog run(
      StoreCore core, Catalog catalog, ProgressListener listener, boolean mayFlush)
      throws IOException {
    // Engines flush only durable commits, so the log must reach as far as their files.
    long durable = catalog.durableThrough();
    for (KeyspaceState keyspace : core.keyspaceTable().all()) {
      durable = Math.max(durable, keyspace.engine().flushedThrough());
    }
    var from =
        new LogRecovery.ReplayFrom(
            catalog.flushedThrough(),
            durable,
            catalog.segments().firstNeeded(),
            catalog.segments().firstKept(),
            catalog.incarnation());
    LogReplay replay =
        new LogReplay(core, catalog, new ReplayMemory(core, from, listener, mayFlush));
    try {
      return LogRecovery.recover(core.logEnvironment(), from, replay::visit, listener);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private void visit(RecordKind kind, long sequence, byte[] array, int offset, int length) {
    if (kind != RecordKind.COMMIT) {
      return;
    }
    core.replayGate().lock();
    try {
      applyCommit(sequence, array, offset, length);
    } finally {
      core.replayGate().unlock();
    }
    try {
      memory.afterCommit(sequence, length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void applyCommit(long sequence, byte[] array, int offset, int length) {
    reader.reset(array, offset, offset + length);
    untilPrefetch = MutationApplier.PREFETCH_AFTER;
    flushedKeyspace = -1;
    while (reader.next()) {
      switch (reader.kind()) {
        case CREATE_KEYSPACE, DROP_KEYSPACE -> {
          if (sequence > catalog.catalogThrough()) {
            applyCatalogChange(sequence);
          }
        }
        case PUT, DELETE, DELETE_RANGE, INGEST -> apply(sequence);
      }
    }
    if (reader.problem() != null) {
      throw new MalformedCommitException(
          "commit " + sequence + " to hold mutations", "" + reader.problem());
    }
    core.moments().publish(sequence);
    core.applier().finish(sequence);
  }

  /** What a store would have refused, no store committed. */
  private void applyCatalogChange(long sequence) {
    boolean creates = reader.kind() == MutationReader.Kind.CREATE_KEYSPACE;
    KeyspaceTable keyspaces = core.keyspaceTable();
    if (creates != (keyspaces.find(reader.keyspace()) == null)
        || (creates && keyspaces.find(reader.name()) != null)) {
      throw new MalformedCommitException(
          "commit " + sequence + (creates ? " to create a new keyspace" : " to drop a keyspace"),
          "keyspace "
              + reader.keyspace()
              + (creates ? ", which exists" : ", which does not exist"));
    }
    if (creates) {
      KeyspaceOptions _ =
          StoredOptions.parse(core.directory(), reader.optionsText(), KeyspaceOptions::parse);
    }
    core.catalog().apply(sequence, reader);
  }

  private void apply(long sequence) {
    if (reader.keyspace() == flushedKeyspace) {
      return;
    }
    KeyspaceState keyspace = core.keyspaceTable().find(reader.keyspace());
    if (keyspace == null) {
      // Dropped by a commit that the catalog knows already.
      if (sequence > catalog.catalogThrough()) {
        throw new MalformedCommitException(
            "commit " + sequence + " to name an existing keyspace",
            "keyspace " + reader.keyspace());
      }
      return;
    }
    if (sequence > Math.max(keyspace.flushedThrough(), keyspace.engine().flushedThrough())) {
      memory.beforeWrite(keyspace);
      core.applier().apply(sequence, keyspace, reader);
      if (--untilPrefetch == 0) {
        untilPrefetch = core.applier().prefetch(keyspace, reader);
      }
    } else {
      flushedKeyspace = keyspace.id();
    }
  }
}

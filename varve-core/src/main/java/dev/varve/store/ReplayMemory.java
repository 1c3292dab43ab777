package dev.varve.store;

import dev.varve.cache.MemoryBudget;
import dev.varve.engine.Engine;
import dev.varve.kv.ByteSize;
import dev.varve.kv.IngestedFile;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.MutationReader;
import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import dev.varve.log.LogRecovery;
import dev.varve.log.MalformedCommitException;
import dev.varve.log.RecordKind;
import dev.varve.log.RecoveredLog;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.StoredOptions;
import dev.varve.store.state.WriteBuffers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Keeps log replay within the memory budget.
///
/// Replay writes nothing while it fits. The first time it does not, the whole log is validated and
/// made durable, and from then on engines flush and compact as they do for a writer. The log stays
/// in place, so the next recovery reaches the same state after a crash at any point.
///
/// @threads one at a time
final class ReplayMemory {
  /** Replay leaves this part of the budget for flushes. */
  private static final int FREE_SHIFT = 2;

  /** Less than this part of the budget is not worth a flush or a second look. */
  private static final int STEP_SHIFT = 5;

  private final StoreCore core;
  private final LogRecovery.ReplayFrom from;
  private final ProgressListener listener;
  private final boolean mayFlush;
  private final MemoryBudget budget;

  /** Replay that cannot flush fails here, before the JVM runs out of memory. */
  private final long hardLimit;

  /** Files that commits not yet replayed will ingest, by keyspace. */
  private final Map<Integer, List<IngestedFile>> ingests = new HashMap<>();

  private final Set<Engine> written = new LinkedHashSet<>();
  private long usedAtLastLook;

  /// @param mayFlush false for a store that must not write
  ReplayMemory(
      StoreCore core, LogRecovery.ReplayFrom from, ProgressListener listener, boolean mayFlush) {
    this.core = core;
    this.from = from;
    this.listener = listener;
    this.mayFlush = mayFlush;
    this.budget = core.budget();
    this.hardLimit = Math.max(budget.bytesMax(), Runtime.getRuntime().maxMemory() / 10 * 7);
  }

  /// Must be called before a mutation is applied to `keyspace`.
  void beforeWrite(KeyspaceState keyspace) {
    if (core.replayGate().isOpen() && written.add(keyspace.engine())) {
      reserveIngests(keyspace);
    }
  }

  private void reserveIngests(KeyspaceState keyspace) {
    List<IngestedFile> files = ingests.remove(keyspace.id());
    if (files != null) {
      keyspace.engine().reserve(files);
    }
  }

  /// The catalog names a keyspace before it ingests leaves, so an unknown one was dropped.
  private void reserveLeaves(long sequence, MutationReader ingest) {
    KeyspaceState keyspace = core.keyspaceTable().find(ingest.keyspace());
    byte[] leaves = ingest.ingestedLeaves();
    if (leaves != null
        && keyspace != null
        && sequence > Math.max(keyspace.flushedThrough(), keyspace.engine().flushedThrough())) {
      keyspace.engine().reserveLeaves(leaves);
    }
  }

  /// Frees memory after a commit of `bytes`, if necessary.
  ///
  /// @throws LimitException when the log does not fit in the heap and the store must not write
  /// @throws IOException when an I/O error occurs
  void afterCommit(long sequence, int bytes) throws IOException {
    if (!written.isEmpty()) {
      core.requireNoFailure();
      written.forEach(engine -> engine.awaitRoom(bytes, budget.used() > hardLimit));
      written.clear();
    }
    long free = budget.bytesMax() >> FREE_SHIFT;
    long step = budget.bytesMax() >> STEP_SHIFT;
    if (budget.fitsSoon(free)) {
      usedAtLastLook = 0;
    } else if (budget.used() >= usedAtLastLook + step) {
      if (!core.replayGate().isOpen() && bufferedBytes() >= step) {
        beginFlushing(sequence);
      }
      // In-memory engines may fill the budget; then wait for as much as can be freed.
      WriteBuffers buffers = core.writeBuffers();
      buffers.relieve(free);
      long reachable = budget.bytesMax() - budget.used() + buffers.drainingBytes() / 2;
      boolean _ = buffers.awaitFree(Math.min(free, reachable), () -> !core.failure().isFailed());
      usedAtLastLook = budget.used();
    } else {
      usedAtLastLook = Math.min(usedAtLastLook, budget.used());
    }
  }

  private long bufferedBytes() {
    return core.keyspaceTable().all().stream()
        .mapToLong(each -> each.engine().bufferedBytes())
        .sum();
  }

  private void beginFlushing(long replayed) throws IOException {
    if (!mayFlush) {
      if (budget.used() > hardLimit) {
        throw new LimitException(
            "the log of the store in "
                + core.directory()
                + " needs more than "
                + ByteSize.ofBytes(hardLimit).rounded()
                + " of memory, and a read-only open cannot flush it. Open the store for writing"
                + " once, or raise -Xmx");
      }
      return;
    }
    RecoveredLog log = survey(replayed);
    LogRecovery.harden(core.logEnvironment(), log);
    // The killed process may have replaced the catalog without making its name durable.
    core.fileSystem().syncDirectory(core.directory());
    core.keyspaceTable().all().forEach(this::reserveIngests);
    core.replayGate().open();
    core.writeBuffers().add(core.keyspaceTable());
  }

  /** Validates the whole log and collects the ingests after commit `replayed`. */
  private RecoveredLog survey(long replayed) throws IOException {
    MutationReader reader = new MutationReader();
    return LogRecovery.recover(
        core.logEnvironment(),
        from,
        (kind, sequence, array, offset, length) -> {
          if (kind == RecordKind.COMMIT && sequence > replayed) {
            survey(sequence, reader.reset(array, offset, offset + length));
          }
        },
        at ->
            listener.onProgress(
                new Progress("check log", at.unit(), at.done(), at.total(), at.elapsed())));
  }

  private void survey(long sequence, MutationReader mutations) {
    while (mutations.next()) {
      if (mutations.kind() == MutationReader.Kind.INGEST) {
        reserveLeaves(sequence, mutations);
        ingests
            .computeIfAbsent(mutations.keyspace(), _ -> new ArrayList<>())
            .addAll(mutations.ingestedFiles());
      } else if (mutations.kind() == MutationReader.Kind.CREATE_KEYSPACE) {
        KeyspaceOptions _ =
            StoredOptions.parse(core.directory(), mutations.optionsText(), KeyspaceOptions::parse);
      }
    }
    if (mutations.problem() != null) {
      throw new MalformedCommitException(
          "commit " + sequence + " to hold mutations", "" + mutations.problem());
    }
  }
}

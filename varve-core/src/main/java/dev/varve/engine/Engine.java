package dev.varve.engine;

import dev.varve.kv.EngineKind;
import dev.varve.kv.IngestedFile;
import dev.varve.kv.KeyRange;
import dev.varve.kv.MutationReader;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RangeEstimate;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The implementation of one keyspace.
///
/// @threads [#apply] and [#finish]: one thread at a time. [#flush] and [#load]: one thread at a
///   time. The others: any, and none of them waits for a writer.
/// @lifetime until [#close]
public interface Engine extends AutoCloseable {
  /// Stands, in the place of a sequence number, for the newest commit that readers may see.
  long LATEST = Long.MAX_VALUE;

  /// Which one it is.
  EngineKind kind();

  /// Whether there may ever be something for [#prepare] to do.
  default boolean prepares() {
    return false;
  }

  /// Brings into memory what applying a mutation needs, so that this does not depend on the device
  /// unless it is evicted in between. Called before the commit that has the mutation is logged,
  /// where the engine [#prepares]; whoever calls has a lane.
  ///
  /// @throws dev.varve.kv.CorruptionException when what is needed is damaged: the commit is not
  ///   made
  /// @throws dev.varve.kv.StoreIoException when the device refuses: the commit is not made
  /// @throws dev.varve.kv.LimitException as [CommitMemory#add]: the commit is not made
  default void prepare(MutationReader mutation, CommitMemory memory) {}

  /// Reads from the device what [#prepare] would for a key, with no lane: so others do not wait.
  ///
  /// @throws dev.varve.kv.CorruptionException as [#prepare]
  /// @throws dev.varve.kv.StoreIoException as [#prepare]
  default void fetch(byte[] key, int offset, int length) {}

  /// Does what can be done for a put or a delete beside other writers, with no lane; null where
  /// that is nothing. Nothing changes that a reader could see.
  ///
  /// @param valueLength in bytes, or [WritePlan#DELETE]
  /// @throws dev.varve.kv.CorruptionException as [#prepare]
  /// @throws dev.varve.kv.StoreIoException as [#prepare]
  default @Nullable WritePlan plan(byte[] key, int valueLength) {
    return null;
  }

  /// Applies a mutation of a commit. Numbers never fall; several mutations may have the same one.
  ///
  /// @throws OutOfMemoryError when there is no memory; the engine is then good for reading only
  void apply(long sequence, MutationReader mutation);

  /// As [#apply(long, MutationReader)], with what was planned for this mutation. A plan that other
  /// commits have overtaken, or that another engine made, is passed over.
  default void apply(long sequence, MutationReader mutation, @Nullable WritePlan plan) {
    apply(sequence, mutation);
  }

  /// Is told that all mutations of a commit were applied.
  void finish(long sequence);

  /// Gives back the memory that only readers needed who have gone. While nobody applies.
  void reclaim();

  /// Whether an entry of so many bytes finds room in memory that the engine holds already. Beside a
  /// writer the answer is a guess.
  boolean hasRoom(long entryBytes);

  /// How many bytes of memory, about, its background is going to give back to a store that lacks
  /// some.
  default long drainingBytes() {
    return 0;
  }

  /// Returns the memory held by unflushed writes for which no flush has been requested; 0 while
  /// flushes fail.
  default long bufferedBytes() {
    return 0;
  }

  /// Flushes the [#bufferedBytes] in the background. Any thread may call it; it does not wait.
  default void requestFlush() {}

  /// Protects files that a commit later in the log will ingest from being deleted or overwritten.
  /// Recovery calls it before it lets the engine flush.
  default void reserve(List<IngestedFile> files) {}

  /// The value of a key at `sequence`, which is pinned, or at [#LATEST]; null when it has none.
  byte @Nullable [] get(byte[] key, long sequence);

  /// Whether a key has a value at `sequence`, which is pinned, or at [#LATEST].
  boolean contains(byte[] key, long sequence);

  /// Walks over the entries of a range as of `sequence`, which must stay pinned meanwhile.
  EngineCursor cursor(KeyRange range, long sequence);

  /// How many entries there are; exact where the engine is resident, else a guess.
  long count();

  /// Estimates the size of a non-empty range in the latest state, without scanning it. The default
  /// returns the size of the whole keyspace.
  default RangeEstimate estimate(KeyRange range) {
    EngineStats all = stats();
    return new RangeEstimate(all.entries(), all.keyBytes() + all.valueBytes());
  }

  /// Figures of this moment.
  EngineStats stats();

  /// Returns how many deleted entries its scans and range deletes have stepped over.
  default long skippedEntries() {
    return 0;
  }

  /// Writes, durably, what its files lack of the commits up to `sequence`, which is pinned. Answers
  /// its state: what it needs to find these files again.
  ///
  /// @throws IOException when the device refuses; the state before remains good
  byte[] flush(long sequence, ProgressListener listener) throws IOException;

  /// Begins with the files that a state names. Before any other call.
  ///
  /// @throws dev.varve.kv.CorruptionException when a file is damaged, missing or another's
  /// @throws IOException when the device refuses
  void load(byte[] state, ProgressListener listener) throws IOException;

  /// Is told that the store takes commits from now on: it has been brought back, or is new.
  default void started() {}

  /// Is told, while nobody commits, that [#flush] will be called for the moment now.
  default void prepareFlush() {}

  /// Is told that what [#flush] answered last, which is not empty, is in the catalog, durably.
  default void published() {}

  /// Waits a little, less than a second in all, when writing is ahead of what the engine can write
  /// to its files. Called before a commit, with no lock held.
  ///
  /// @param bytes how much the commit has, about
  /// @param mayRefuse false for a commit that only takes away
  /// @throws dev.varve.kv.DiskFullException when the engine cannot write because the device is full
  /// @throws dev.varve.kv.StoreIoException when the device refuses
  default void awaitRoom(long bytes, boolean mayRefuse) {}

  /// Begins to write entries aside, for an ingest; null where the engine has no files of its own,
  /// and takes no ingest.
  default @Nullable BulkWriter bulkWriter() {
    return null;
  }

  /// Its files hold every commit up to this number; 0 where that is what the catalog says of them.
  default long flushedThrough() {
    return 0;
  }

  /// Rewrites its files so that of the keys in `range` nothing is left in them that nobody can see,
  /// and reading them takes the fewest steps. Engines that have nothing to gain do nothing.
  ///
  /// @throws java.util.concurrent.CancellationException when the listener, or the end of the
  ///   engine, stopped it; what was done remains
  /// @throws IOException when the device refuses
  default void compact(KeyRange range, ProgressListener listener) throws IOException {}

  /// The names of the files that a state, or only the log, names.
  Set<String> files(byte[] state);

  /// Has nothing that its files hold overwritten from now on, until what is answered is closed:
  /// whoever reads them apart from the engine finds them sound.
  default Hold hold() {
    return () -> {};
  }

  /// See [Engine#hold].
  interface Hold extends AutoCloseable {
    @Override
    void close();
  }

  /// The files as of this moment, for a copy of them. Called while nobody commits; touches no file.
  ///
  /// @param state what the catalog says
  EngineImage image(byte[] state);

  /// Reads the files that a state, or only the log, names and reports each problem. Answers how
  /// many bytes were read.
  ///
  /// @throws IOException when the device refuses
  long verify(byte[] state, Consumer<String> problems) throws IOException;

  /// Verifies as above. An engine with many files passes the size of each to `onFile` once it is
  /// checked; the callback may pause or throw.
  default long verify(byte[] state, Consumer<String> problems, LongConsumer onFile)
      throws IOException {
    return verify(state, problems);
  }

  /// Checks the structure in memory, while nobody applies; answers what is wrong, one sentence
  /// each.
  List<String> validate();

  /// Gives back space on the device that it kept for further writes, as far as that takes about a
  /// second. Before [#stop], where the store closes and its files stay.
  default void trim() {}

  /// Ends its work in the background and waits for what runs. Before [#close] where the whole store
  /// closes; not where a keyspace is dropped.
  default void stop() {}

  /// Gives its memory back. Reads that are under way end in order.
  @Override
  void close();
}

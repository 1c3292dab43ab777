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
  /// A sequence number that means the latest visible commit.
  long LATEST = Long.MAX_VALUE;

  /// Returns the kind of engine.
  EngineKind kind();

  /// Returns whether there may ever be something for [#prepare] to do.
  default boolean prepares() {
    return false;
  }

  /// Loads the data that a mutation needs, so that applying it does no I/O unless the data is
  /// evicted. Called with a lane locked, before the commit is logged, if the engine [#prepares].
  ///
  /// @throws dev.varve.kv.CorruptionException if what is needed is corrupt: the commit is not made
  /// @throws dev.varve.kv.StoreIoException if an I/O error occurs: the commit is not made
  /// @throws dev.varve.kv.LimitException as [CommitMemory#add]: the commit is not made
  default void prepare(MutationReader mutation, CommitMemory memory) {}

  /// Prefetches what [#prepare] needs for a key, without a lock.
  ///
  /// @throws dev.varve.kv.CorruptionException as [#prepare]
  /// @throws dev.varve.kv.StoreIoException as [#prepare]
  default void fetch(byte[] key, int offset, int length) {}

  /// Like [#fetch], for a range delete.
  default void fetchRange(KeyRange range) {}

  /// Returns whether [#fetch] and [#fetchRange] may have something to read now.
  default boolean fetches() {
    return false;
  }

  /// Brings what the next mutations of a commit will touch into the processor's cache, so that
  /// their cache misses overlap. Called during the apply phase; it reads no file and changes no
  /// entry. Returns whether that is likely to help with the following keys as well.
  default boolean prefetch(KeyBatch keys) {
    return false;
  }

  /// Plans a put or delete without a lock or any visible effect. Returns null if there is nothing
  /// to plan.
  ///
  /// @param valueLength in bytes, or [WritePlan#DELETE]
  /// @throws dev.varve.kv.CorruptionException as [#prepare]
  /// @throws dev.varve.kv.StoreIoException as [#prepare]
  default @Nullable WritePlan plan(byte[] key, int valueLength) {
    return null;
  }

  /// Applies a mutation of a commit. Numbers never fall; several mutations may have the same one.
  ///
  /// @throws OutOfMemoryError if there is no memory; the engine is then good for reading only
  void apply(long sequence, MutationReader mutation);

  /// Like [#apply(long, MutationReader)], with a plan. A stale plan, or one from another engine, is
  /// ignored.
  default void apply(long sequence, MutationReader mutation, @Nullable WritePlan plan) {
    apply(sequence, mutation);
  }

  /// Called after the last mutation of a commit.
  void finish(long sequence);

  /// Releases memory retained for finished readers. Called between commits.
  void reclaim();

  /// Returns whether an entry of this size fits in memory the engine already holds; an estimate
  /// during concurrent writes.
  boolean hasRoom(long entryBytes);

  /// Returns the approximate memory that background work is about to release.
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

  /// See [dev.varve.kv.Keyspace#limitWriteBuffer]. Any thread may call it.
  default void limitWriteBuffer(long bytes) {}

  /// Protects files that a commit later in the log will ingest from being deleted or overwritten.
  /// Recovery calls it before it lets the engine flush.
  default void reserve(List<IngestedFile> files) {}

  /// The value of a key at `sequence`, which is pinned, or at [#LATEST]; null when it has none.
  byte @Nullable [] get(byte[] key, long sequence);

  /// Returns whether a key has a value at `sequence`, which is pinned, or at [#LATEST].
  boolean contains(byte[] key, long sequence);

  /// Returns the sequence number of a key's latest value, or -1 if it has none. The number may be
  /// too low, but not below a pin that precedes it. By default every value counts as new.
  default long revision(byte[] key) {
    return contains(key, LATEST) ? Long.MAX_VALUE : -1;
  }

  /// Opens a cursor over a range at `sequence`, which must stay pinned.
  EngineCursor cursor(KeyRange range, long sequence);

  /// Returns how many entries there are; exact where the engine is resident, else an estimate.
  long count();

  /// Estimates the size of a non-empty range in the latest state, without scanning it. The default
  /// returns the size of the whole keyspace.
  default RangeEstimate estimate(KeyRange range) {
    EngineStats all = stats();
    return new RangeEstimate(all.entries(), all.keyBytes() + all.valueBytes());
  }

  /// Returns the current statistics.
  EngineStats stats();

  /// Returns how many deleted entries its scans and range deletes have stepped over.
  default long skippedEntries() {
    return 0;
  }

  /// Durably writes the unflushed commits up to the pinned `sequence`. Returns the state that
  /// identifies the engine's files.
  ///
  /// @throws IOException if an I/O error occurs; the state before remains good
  byte[] flush(long sequence, ProgressListener listener) throws IOException;

  /// Opens the files identified by a state. Called first.
  ///
  /// @throws dev.varve.kv.CorruptionException if a file is corrupt, missing or another's
  /// @throws IOException if an I/O error occurs
  void load(byte[] state, ProgressListener listener) throws IOException;

  /// Called when recovery is complete and the store accepts commits.
  default void started() {}

  /// Called between commits to announce a [#flush] at the current sequence number.
  default void prepareFlush() {}

  /// Called once the last non-empty result of [#flush] is durable in the catalog.
  default void published() {}

  /// Stalls for less than a second if writes outpace flushes. Called before a commit, without
  /// locks.
  ///
  /// @param bytes the approximate size of the commit
  /// @param mayRefuse false for a commit that only deletes
  /// @throws dev.varve.kv.DiskFullException if the engine cannot write because the disk is full
  /// @throws dev.varve.kv.StoreIoException if an I/O error occurs
  default void awaitRoom(long bytes, boolean mayRefuse) {}

  /// Throws if [#awaitRoom] would reject a commit. It waits only after a flush has failed.
  default void requireFlushable() {}

  /// Starts a sorted run. Returns null if the engine does not support them.
  default @Nullable EngineRun newRun() {
    return null;
  }

  /// Like [#reserve], for [leaves][MutationReader#ingestedLeaves].
  default void reserveLeaves(byte[] leaves) {}

  /// Returns the last commit in the engine's files, or 0 if the catalog's value applies.
  default long flushedThrough() {
    return 0;
  }

  /// Compacts `range` to reclaim obsolete data and speed up reads, if the engine benefits.
  ///
  /// @throws java.util.concurrent.CancellationException if the listener, or the end of the engine,
  ///   stopped it; what was done remains
  /// @throws IOException if an I/O error occurs
  default void compact(KeyRange range, ProgressListener listener) throws IOException {}

  /// Releases disk space for a store that is nearly full.
  ///
  /// @param thorough whether to do work that may gain little
  /// @throws java.util.concurrent.CancellationException as [#compact]
  /// @throws IOException if an I/O error occurs
  default void reclaimDisk(boolean thorough, ProgressListener listener) throws IOException {}

  /// Releases even a small share of garbage, for a store that [#reclaimDisk] has left full. This
  /// may copy a hundred bytes for each one that it frees.
  ///
  /// @throws java.util.concurrent.CancellationException as [#compact]
  /// @throws IOException if an I/O error occurs
  default void squeeze(ProgressListener listener) throws IOException {}

  /// The names of the files that a state, or only the log, names.
  Set<String> files(byte[] state);

  /// Prevents overwriting or deleting of files until the result is closed, so that they can be read
  /// externally.
  default Hold hold() {
    return () -> {};
  }

  /// See [Engine#hold].
  interface Hold extends AutoCloseable {
    @Override
    void close();
  }

  /// Captures the current files for copying. Called between commits; performs no I/O.
  ///
  /// @param state the state in the catalog
  EngineImage image(byte[] state);

  /// Reads the files that a state, or only the log, names and reports each problem. Returns how
  /// many bytes were read.
  ///
  /// @throws IOException if an I/O error occurs
  long verify(byte[] state, Consumer<String> problems) throws IOException;

  /// Verifies as above. An engine with many files passes the size of each to `onFile` once it is
  /// checked; the callback may pause or throw.
  default long verify(byte[] state, Consumer<String> problems, LongConsumer onFile)
      throws IOException {
    return verify(state, problems);
  }

  /// Checks the in-memory structure between commits and returns the problems found.
  List<String> validate();

  /// Releases spare disk space for up to about a second. Called before [#stop] when the store
  /// closes.
  default void trim() {}

  /// Stops background work and waits for it. Called before [#close] when the store closes, but not
  /// on a drop.
  default void stop() {}

  /// Releases the engine's memory. Reads in progress complete.
  @Override
  void close();
}

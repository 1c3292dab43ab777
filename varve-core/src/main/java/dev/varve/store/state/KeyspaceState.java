package dev.varve.store.state;

import dev.varve.engine.CommitMemory;
import dev.varve.engine.Engine;
import dev.varve.engine.EngineStats;
import dev.varve.engine.WritePlan;
import dev.varve.format.FilesNumber;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.MutationReader;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A keyspace as its store knows it; its users have a `StoreKeyspace`.
///
/// @threads safe as far as each field says
public final class KeyspaceState {
  /* A keyspace whose engine is switched gets another state: the one before knows its successor, for
   * whoever has it still, and the successor the one before, for as long as moments are read that only
   * its engine knows. Which of the two a reader needs, the moment says. */

  private final int id;
  private final int files;
  private final String name;
  private final KeyspaceOptions options;
  private final Engine engine;
  private final OpenRuns runs = new OpenRuns();

  /** The commit that made it; moments before know nothing of it. */
  private final long createdAt;

  private volatile boolean dropped;

  /** The last commit that changed it. Written by whoever has the turn. */
  private long changedAt;

  /** How many mutations it had. Written by whoever has the turn. */
  private long writes;

  /** How often it was asked for an order that its engine does not keep. */
  private final AtomicLong refusals = new AtomicLong();

  /** Written under the flusher's lock, or before the store is open. */
  private volatile long flushedThrough;

  private byte[] engineState;

  /** The engine that it is being switched to. Set with all lanes taken. */
  private volatile @Nullable NextEngine next;

  private volatile @Nullable KeyspaceState successor;

  // Set before anybody can know it as a successor.
  private long since;
  private volatile @Nullable KeyspaceState before;

  /// @param files the number of its engine's files, which says the keyspace's, too
  public KeyspaceState(
      int files,
      String name,
      KeyspaceOptions options,
      Engine engine,
      long createdAt,
      byte[] engineState) {
    this.id = FilesNumber.keyspace(files);
    this.files = files;
    this.name = name;
    this.options = options;
    this.engine = engine;
    this.createdAt = createdAt;
    this.flushedThrough = createdAt;
    this.changedAt = createdAt;
    this.engineState = engineState;
  }

  public int id() {
    return id;
  }

  /// The number of its engine's files.
  public int files() {
    return files;
  }

  public String name() {
    return name;
  }

  public KeyspaceOptions options() {
    return options;
  }

  public Engine engine() {
    return engine;
  }

  public OpenRuns runs() {
    return runs;
  }

  public long createdAt() {
    return createdAt;
  }

  /// Applies a mutation; answers whether it is the first of its commit here. Whoever calls has the
  /// turn.
  public boolean apply(long sequence, MutationReader mutation, @Nullable WritePlan plan) {
    engine.apply(sequence, mutation, plan);
    writes++;
    NextEngine other = next;
    if (other != null) {
      other.apply(sequence, mutation);
    }
    boolean first = changedAt != sequence;
    changedAt = sequence;
    return first;
  }

  /// Ends a commit of which [#apply] had mutations.
  public void finish(long sequence) {
    engine.finish(sequence);
    NextEngine other = next;
    if (other != null) {
      other.finish(sequence);
    }
  }

  /// As [Engine#prepares].
  boolean prepares() {
    NextEngine other = next;
    return engine.prepares() || (other != null && other.engine().prepares());
  }

  /// Whether a plan has left nothing for [#prepare] to do.
  boolean isPreparedBy(@Nullable WritePlan plan) {
    return plan != null && next == null && plan.isPreparedIn(engine);
  }

  /// As [Engine#prepare].
  public void prepare(MutationReader mutation, CommitMemory memory) {
    engine.prepare(mutation, memory);
    NextEngine other = next;
    if (other != null) {
      other.prepare(mutation, memory);
    }
  }

  /// As [Engine#reclaim].
  void reclaim() {
    engine.reclaim();
    NextEngine other = next;
    if (other != null) {
      other.reclaim();
    }
  }

  /// The engine that it is being switched to, or null.
  public @Nullable NextEngine next() {
    return next;
  }

  /// Has what is committed from now on go to another engine as well, or no more. For whoever has
  /// all lanes.
  public void setNext(@Nullable NextEngine engineOfSuccessor) {
    next = engineOfSuccessor;
  }

  /// Has `other` take its place for all moments from `sequence` on. For whoever has all lanes.
  public void succeed(KeyspaceState other, long sequence) {
    // What it had so far was a copy.
    other.writes = 0;
    other.since = sequence;
    other.before = this;
    other.changedAt = Math.max(other.changedAt, changedAt);
    next = null;
    successor = other;
  }

  /// Whether another took its place.
  public boolean isSucceeded() {
    return successor != null;
  }

  /// The keyspace as it is now.
  public KeyspaceState latest() {
    KeyspaceState latest = this;
    for (KeyspaceState newer = successor; newer != null; newer = newer.successor) {
      latest = newer;
    }
    return latest;
  }

  /// The keyspace as it was at a moment that is pinned, or is at [Engine#LATEST].
  public KeyspaceState at(long sequence) {
    KeyspaceState then = this;
    while (sequence < then.since) {
      KeyspaceState older = then.before;
      if (older == null) {
        return then;
      }
      then = older;
    }
    return then;
  }

  /// The first moment that it is read at.
  public long since() {
    return since;
  }

  /// Forgets the one before: no moment is read any more that only that one knows.
  public void forgetBefore() {
    before = null;
  }

  /// The last commit that changed it. For whoever has all lanes.
  public long changedAt() {
    return changedAt;
  }

  /// How many mutations it had since the store was opened, or its engine switched. For whoever has
  /// all lanes.
  public long writes() {
    return writes;
  }

  /// How often it was asked for an order that its engine does not keep.
  public long refusals() {
    return refusals.get();
  }

  /// Takes note of one more.
  public void refused() {
    refusals.incrementAndGet();
  }

  public boolean isDropped() {
    return dropped;
  }

  /// Ends the keyspace.
  public void drop() {
    dropped = true;
    engine.close();
    NextEngine other = next;
    if (other != null) {
      other.state().dropped = true;
    }
  }

  /// Its engine's files hold every commit up to this number.
  public long flushedThrough() {
    return flushedThrough;
  }

  /// What its engine needs to find its files. For the flusher.
  public byte[] engineState() {
    return engineState;
  }

  /// Takes note of files that the catalog names now.
  public void flushed(long through, byte[] state) {
    flushedThrough = through;
    engineState = state;
  }

  public KeyspaceStats stats() {
    EngineStats stats = engine.stats();
    return new KeyspaceStats(
        id,
        name,
        options.engine(),
        stats.entries(),
        stats.keyBytes(),
        stats.valueBytes(),
        stats.memoryBytes(),
        stats.revisions(),
        flushedThrough,
        stats.fileBytes(),
        stats.lsm(),
        stats.btree());
  }
}

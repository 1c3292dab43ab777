package dev.varve.store.state;

import dev.varve.base.Checksum;
import dev.varve.engine.CommitMemory;
import dev.varve.engine.Engine;
import dev.varve.kv.MutationReader;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The engine that a keyspace is being switched to: what is committed goes to it, too.
///
/// It knows of which keys the copy may be older than what was committed since it began: of those
/// that were written, and by chance of a few others.
///
/// @threads whoever has the turn, or all lanes; [#failure] any
public final class NextEngine {
  /** 128 KiB: after 100,000 writes one unwritten key in eleven counts as written. */
  private static final int FILTER_BITS = 1 << 20;

  private final KeyspaceState state;
  private final long[] written = new long[FILTER_BITS / Long.SIZE];
  private boolean allWritten;
  private boolean outdated;
  private boolean bound;
  private volatile @Nullable Throwable failure;

  /// @param state what will be the keyspace
  public NextEngine(KeyspaceState state) {
    this.state = state;
  }

  public KeyspaceState state() {
    return state;
  }

  public Engine engine() {
    return state.engine();
  }

  /// Applies a mutation of a commit. Until it is [#bind bound] it keeps to itself what goes wrong.
  void apply(long sequence, MutationReader mutation) {
    if (outdated || failure != null) {
      return;
    }
    switch (mutation.kind()) {
      case PUT, DELETE -> {
        int bit = bit(mutation.array(), mutation.keyOffset(), mutation.keyLength());
        written[bit / Long.SIZE] |= 1L << bit;
      }
      case DELETE_RANGE -> allWritten = true;
      case INGEST -> {
        // It names files of the other engine.
        outdated = true;
        return;
      }
      case CREATE_KEYSPACE, DROP_KEYSPACE -> {}
    }
    guard(() -> state.apply(sequence, mutation, null));
  }

  /// Ends a commit.
  void finish(long sequence) {
    if (!outdated && failure == null) {
      guard(() -> state.finish(sequence));
    }
  }

  /// Brings into memory what applying a mutation needs.
  void prepare(MutationReader mutation, CommitMemory memory) {
    if (!outdated && failure == null) {
      guard(() -> state.prepare(mutation, memory));
    }
  }

  /// Has it give back what memory it can.
  void reclaim() {
    if (!outdated && failure == null) {
      guard(engine()::reclaim);
    }
  }

  /** A switch that fails is no reason to refuse a commit, or to fail the store. */
  private void guard(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | OutOfMemoryError e) {
      if (bound) {
        throw e;
      }
      failure = e;
    }
  }

  private static int bit(byte[] array, int offset, int length) {
    return Checksum.of(array, offset, length) & FILTER_BITS - 1;
  }

  /// Forgets the writes so far, because the copy continues from a newer snapshot.
  public void forgetWrites() {
    Arrays.fill(written, 0);
    allWritten = false;
  }

  /// Whether a key may have been written since the copy's snapshot. Without all lanes it is a hint.
  public boolean mayBeWritten(byte[] array, int offset, int length) {
    int bit = bit(array, offset, length);
    return allWritten || (written[bit / Long.SIZE] & 1L << bit) != 0;
  }

  /// Whether there was a bulk load, which it has no part in: the copy has to begin anew.
  public boolean isOutdated() {
    return outdated;
  }

  /// Why it is of no use, or null.
  public @Nullable Throwable failure() {
    return failure;
  }

  /// From now on the catalog may name its files: what goes wrong in it fails the store, as in any
  /// engine of a keyspace, and no bulk load goes past it.
  public void bind() {
    bound = true;
  }

  /// Whether the switch cannot be stopped any more.
  public boolean isBound() {
    return bound;
  }
}

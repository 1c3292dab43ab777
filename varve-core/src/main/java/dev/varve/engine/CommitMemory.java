package dev.varve.engine;

import dev.varve.kv.ByteSize;
import dev.varve.kv.LimitException;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Estimates the memory that a commit holds until a flush, beyond its own size. A small change to a
/// leaf holds the whole leaf.
///
/// @threads one at a time
public final class CommitMemory {
  /* No flush comes within a commit, so a commit may pass the store's budget. It must not pass what the JVM
   * has: it is in the log by then, and every opening would run out of memory at the same place. */

  private static final long JVM_SHARE_BYTES = Runtime.getRuntime().maxMemory() / 2;

  /** So many parts may be counted twice: most commits have fewer, and need no set. */
  private static final int FEW = 32;

  private final long bytesMax;
  private @Nullable Set<Object> known;
  private int parts;
  private long bytes;

  // The keys of the part that several changes in a row have fallen in.
  private @Nullable Object engine;
  private byte[] low = {};
  private byte @Nullable [] high;
  private @Nullable Object lastPart;

  /// Starts at zero. The limit is the larger of the memory budget and half of the JVM heap.
  public CommitMemory(long storeBytes) {
    this.bytesMax = Math.max(storeBytes, JVM_SHARE_BYTES);
  }

  /// Returns whether a part is the one that was added last.
  public boolean isLast(Object part) {
    return part == lastPart;
  }

  /// Notes the keys of an added part, from `from` on and before `to`, so that a sorted commit need
  /// not look it up for each of them.
  public void cover(Object owner, byte[] from, byte @Nullable [] to) {
    engine = owner;
    low = from;
    high = to;
  }

  /// Returns whether a key is among those [noted][#cover] last.
  public boolean covers(Object owner, byte[] key, int offset, int length) {
    return owner == engine
        && (high == null
            || Arrays.compareUnsigned(key, offset, offset + length, high, 0, high.length) < 0)
        && Arrays.compareUnsigned(key, offset, offset + length, low, 0, low.length) >= 0;
  }

  /// Adds a part of an engine that the commit changes. After the first few parts, each counts once.
  ///
  /// @throws LimitException if the limit is exceeded
  public void add(Object part, long partBytes) {
    lastPart = part;
    if (parts == FEW) {
      known = Collections.newSetFromMap(new IdentityHashMap<>());
    }
    if (known != null && !known.add(part)) {
      return;
    }
    parts++;
    bytes += partBytes;
    if (bytes > bytesMax) {
      throw new LimitException(
          "the B+Tree leaves that this commit changes need more than "
              + ByteSize.ofBytes(bytesMax).rounded()
              + " of memory; nothing was written. Commit fewer than "
              + parts
              + " keys at a time, or raise -Xmx");
    }
  }
}

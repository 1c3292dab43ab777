package dev.varve.engine;

import dev.varve.kv.ByteSize;
import dev.varve.kv.LimitException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What one commit will keep in memory until a flush, beside its own bytes: a few bytes for each of
/// many leaves keep all of these.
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

  /// Nothing so far; it may come to the store's memory, or half of the JVM's if that is more.
  public CommitMemory(long storeBytes) {
    this.bytesMax = Math.max(storeBytes, JVM_SHARE_BYTES);
  }

  /// Counts a part of an engine that the commit changes; behind the first few, once however often
  /// it does.
  ///
  /// @throws LimitException when that is too much
  public void add(Object part, long partBytes) {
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
          "the keys of this commit are so far apart that their leaves take more than "
              + ByteSize.ofBytes(bytesMax).rounded()
              + " of memory; nothing was written. Make commits of fewer than "
              + parts
              + " keys, or give the JVM more: -Xmx");
    }
  }
}

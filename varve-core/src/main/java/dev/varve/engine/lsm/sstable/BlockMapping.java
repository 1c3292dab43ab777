package dev.varve.engine.lsm.sstable;

import dev.varve.base.Clock;
import dev.varve.fs.MapMode;
import dev.varve.fs.MappedRegion;
import dev.varve.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Copies single blocks of an sstable from a mapping, which saves two system calls for each.
///
/// A page that must come from the disk is better read by a system call: a fault also reads the
/// pages around it, and the garbage collector waits for the faulting thread. The mapping is
/// therefore used only while nearly all reads of the file are as fast as the page cache.
///
/// @threads safe; a lost update of the score is harmless
@NullMarked
final class BlockMapping {
  /// Tests the checksum of a copy.
  interface Check {
    boolean isValid(BlockType type, long offset, byte[] block, int size);
  }

  /// The mapping is used from this score on. Each fast read adds 1, up to twice as much.
  static final int SCORE_MIN = 256;

  /// A slow read takes this from the score, so that about one in a hundred is tolerated.
  private static final int SLOW_COST = 100;

  private static final long SLOW_NANOS = 100_000;

  /// Linux allows a process about 65,000 mappings, and the JVM fails without free ones.
  private static final Semaphore MAPPINGS = new Semaphore(4096);

  private final StoreFile file;
  private final Clock clock;
  private final Check check;
  private int score;
  private volatile @Nullable MemorySegment bytes;
  private volatile boolean abandoned;

  // Guarded by this.
  private @Nullable MappedRegion region;

  BlockMapping(StoreFile file, Clock clock, Check check) {
    this.file = file;
    this.clock = clock;
    this.check = check;
  }

  /// Returns the time to pass to [#noteRead].
  long now() {
    return clock.nanos();
  }

  /// Counts a read of one block that began at this time.
  void noteRead(long began) {
    if (clock.nanos() - began > SLOW_NANOS) {
      score = Math.max(0, score - SLOW_COST);
    } else if (score < 2 * SCORE_MIN) {
      score++;
    }
  }

  /// Returns whether [#copy] is likely to succeed.
  boolean isUsed() {
    return score >= SCORE_MIN && !abandoned;
  }

  /// Copies a block to the start of an array, and returns whether its checksum is valid. If not,
  /// the caller must read the block from the file, which reports any error in the usual way.
  boolean copy(BlockType type, long offset, byte[] block, int size) {
    MemorySegment source = !isUsed() ? null : bytes != null ? bytes : map();
    if (source == null) {
      return false;
    }
    try {
      // An I/O error or a truncated file ends the copy early. The array may still hold this block.
      block[size - 1] ^= (byte) 0xFF;
      MemorySegment.copy(source, ValueLayout.JAVA_BYTE, offset, block, 0, size);
      if (check.isValid(type, offset, block, size)) {
        return true;
      }
      awaitFault();
    } catch (InternalError | IndexOutOfBoundsException | IllegalStateException _) {
      // The page is unreadable, or the file is shorter than it was or has been closed.
    }
    abandoned = true;
    return false;
  }

  /// The JVM throws the error of a faulted copy only when the thread next leaves the JVM's own
  /// code. Without this call, it could surface anywhere in the caller.
  private static void awaitFault() {
    var _ = Thread.currentThread().getStackTrace();
  }

  private synchronized @Nullable MemorySegment map() {
    if (region == null && !abandoned) {
      if (!MAPPINGS.tryAcquire()) {
        score = 0;
        return null;
      }
      try {
        region = file.map(MapMode.READ_ONLY);
        bytes = region.segment();
      } catch (IOException _) {
        // Some file systems have no mappings, and reading works without one.
        MAPPINGS.release();
        abandoned = true;
      }
    }
    return bytes;
  }

  synchronized void close() throws IOException {
    abandoned = true;
    if (region != null) {
      try (MappedRegion _ = region) {
        region = null;
        MAPPINGS.release();
      }
    }
  }
}

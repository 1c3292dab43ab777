package dev.varve.log;

import dev.varve.fs.NoSpaceException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Rejects appends while a copy-on-write file system is nearly full. Preallocation reserves nothing
/// there, and a mapped write that finds no space would fail the store.
///
/// @threads [#require] under the lane's lock; [#applies] any
final class SpaceMargin {
  /// The free space that an ordinary commit must leave, on a volume of at least 512 MiB.
  private static final long BYTES = 32 << 20;

  /// Deletes and the log's control records must leave only this fraction of it.
  private static final int RESERVE_SHARE = 8;

  private static final int VOLUME_SHARE = 16;

  /** A measurement is used for this many appended bytes and for this long. */
  private static final long VALID_BYTES = 256 << 10;

  private static final long VALID_NANOS = 2_000_000;

  private final LogEnvironment env;
  private volatile @Nullable Boolean applies;
  private volatile long margin = BYTES;
  private long usable;
  private long measuredNanos;
  private long appended;

  SpaceMargin(LogEnvironment env) {
    this.env = env;
  }

  /// Returns whether the log's file system needs a margin.
  boolean applies() throws IOException {
    Boolean known = applies;
    if (known == null) {
      known = env.fileSystem().overwritesNeedSpace(env.directory());
      margin = Math.min(BYTES, env.fileSystem().totalSpace(env.directory()) / VOLUME_SHARE);
      applies = known;
    }
    return known;
  }

  /// Returns the free space that a record must leave; 0 if the file system needs no margin.
  long bytes(boolean useReserve) throws IOException {
    return !applies() ? 0 : useReserve ? margin / RESERVE_SHARE : margin;
  }

  /// Checks that a record of `bytes` leaves the margin free.
  ///
  /// @throws NoSpaceException when it does not
  void require(long bytes, boolean useReserve) throws IOException {
    if (!applies()) {
      return;
    }
    long needed = bytes + bytes(useReserve);
    long now = env.clock().nanos();
    appended += bytes;
    if (usable < needed || appended > VALID_BYTES || now - measuredNanos > VALID_NANOS) {
      usable = env.fileSystem().usableSpace(env.directory());
      measuredNanos = now;
      appended = 0;
    }
    if (usable < needed) {
      throw new NoSpaceException(env.directory());
    }
  }
}

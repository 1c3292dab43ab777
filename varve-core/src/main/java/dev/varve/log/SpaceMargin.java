package dev.varve.log;

import dev.varve.fs.NoSpaceException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Rejects appends while a copy-on-write file system is nearly full. Preallocation reserves nothing
/// there, and a mapped write that finds no space would fail the store.
///
/// @threads [#require] under the lane's lock; [#applies] any
final class SpaceMargin {
  /// The free space that an ordinary commit must leave.
  static final long BYTES = 32 << 20;

  /// The free space that deletes and the log's control records must leave.
  static final long RESERVE_BYTES = 4 << 20;

  /** A measurement is used for this many appended bytes and for this long. */
  private static final long VALID_BYTES = 256 << 10;

  private static final long VALID_NANOS = 2_000_000;

  private final LogEnvironment env;
  private volatile @Nullable Boolean applies;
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
      applies = known;
    }
    return known;
  }

  /// Checks that a record of `bytes` leaves the margin free.
  ///
  /// @throws NoSpaceException when it does not
  void require(long bytes, boolean useReserve) throws IOException {
    if (!applies()) {
      return;
    }
    long needed = bytes + (useReserve ? RESERVE_BYTES : BYTES);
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

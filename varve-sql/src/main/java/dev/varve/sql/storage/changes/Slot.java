package dev.varve.sql.storage.changes;

import dev.varve.sql.catalog.TaggedRecord;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// A consumer's position in the change log. [Slots] changes it.
///
/// @threads safe
public final class Slot {
  /// What a replication connection has sent, and what its client has reported.
  public static final class Progress {
    public volatile long sent;
    public volatile long written;
    public volatile long flushed;
    public volatile long applied;
    public volatile boolean caughtUp;
    public volatile @Nullable Instant replied;
  }

  public final String name;
  public final String plugin;
  public final int database;

  /// Whether it was asked to survive a change of leader, which all stored slots do.
  public final boolean failover;

  /// Null unless a connection streams from the slot.
  public volatile @Nullable Progress progress;

  /// The `max_slot_wal_keep_size` of the session that created it, in KiB.
  final long keptKilobytes;

  /// The session with which a temporary slot ends.
  volatile @Nullable Activity owner;

  volatile @Nullable Activity reader;
  volatile long confirmed;
  volatile boolean lost;

  /// The furthest position that this store can have streamed to the consumer, or 0 if that is the
  /// end of the log. A consumer that resumes after it has followed another history.
  volatile long ceiling;

  volatile Instant released = Instant.now();

  /// Whether the stored record is outdated.
  boolean dirty;

  Slot(String name, String plugin, int database, boolean failover, long keptKilobytes) {
    this.name = name;
    this.plugin = plugin;
    this.database = database;
    this.failover = failover;
    this.keptKilobytes = keptKilobytes;
  }

  /// Returns the position before which the consumer needs nothing, or 0 while the slot is being
  /// created.
  public long confirmed() {
    return confirmed;
  }

  /// Returns whether it fell so far behind that its changes were deleted.
  public boolean isLost() {
    return lost;
  }

  /// Returns whether it keeps the log after its position.
  public boolean retains() {
    return confirmed != 0 && !lost;
  }

  /// Returns whether it ends with its session.
  public boolean isTemporary() {
    return owner != null;
  }

  /// Returns the session that keeps others from using it, or null.
  public @Nullable Activity user() {
    return owner != null ? owner : reader;
  }

  /// Returns when it was last in use, or else when the store was opened.
  public Instant released() {
    return released.truncatedTo(ChronoUnit.MICROS);
  }

  void requireValid() {
    if (lost) {
      throw new SqlException(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "can no longer access replication slot " + Names.quote(name))
          .withDetail("It has been invalidated because it exceeded max_slot_wal_keep_size.")
          .withHint("Drop the slot, and start again from a new snapshot.");
    }
  }

  byte[] encode(long position) {
    return TaggedRecord.encode(
        out ->
            out.text(1, name)
                .text(2, plugin)
                .number(3, database)
                .flag(4, failover)
                .number(5, keptKilobytes)
                .number(6, position)
                .flag(7, lost)
                .number(TaggedRecord.IGNORABLE, ceiling));
  }

  static Slot read(TaggedRecord.Reader in) {
    Slot slot = new Slot(in.text(1), in.text(2), in.integer(3), in.flag(4), in.number(5));
    slot.confirmed = in.number(6);
    slot.lost = in.flag(7);
    slot.ceiling = in.number(TaggedRecord.IGNORABLE);
    return slot;
  }
}

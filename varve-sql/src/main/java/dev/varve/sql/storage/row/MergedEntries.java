package dev.varve.sql.storage.row;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.sql.txn.Appended;
import dev.varve.sql.txn.WriteScan;
import dev.varve.sql.txn.WriteSet;
import org.jspecify.annotations.Nullable;

/// Stored entries, overlaid with writes that are not stored with them: those of a transaction, of a
/// staged or pending commit, or of a template's copy.
public final class MergedEntries implements Entries {
  private static final byte[] DELETED = {};

  private final Entries stored;
  private final WriteScan writes;
  private final boolean reverse;
  private final boolean showsDeletions;
  private final ByteSlice ownValue = new ByteSlice();
  private byte @Nullable [] ahead;
  private byte @Nullable [] current;
  private boolean aheadUsed = true;
  private boolean storedValid;
  private boolean storedUsed = true;

  /// Merges two scans in the same direction.
  ///
  /// @param showsDeletions whether a deletion becomes an entry with an empty value
  public MergedEntries(Entries stored, WriteScan writes, boolean reverse, boolean showsDeletions) {
    this.stored = stored;
    this.writes = writes;
    this.reverse = reverse;
    this.showsDeletions = showsDeletions;
  }

  /// Adds what a transaction wrote before a given statement to entries that are still unread.
  public static Entries of(
      Entries stored, WriteSet writes, KeyRange range, boolean reverse, int statement) {
    Appended appended = writes.appended;
    Entries below =
        appended == null
            ? stored
            : stored.overlay(appended.scan(range, reverse, statement), reverse);
    return below.overlay(writes.scan(range, reverse, statement), reverse);
  }

  @Override
  public boolean next() {
    while (true) {
      if (storedUsed) {
        storedValid = stored.next();
      }
      if (aheadUsed) {
        ahead = writes.next();
      }
      byte[] key = ahead;
      int order =
          key == null
              ? -1
              : storedValid ? stored.borrowKey().compareTo(key) * (reverse ? -1 : 1) : 1;
      aheadUsed = order >= 0;
      if (order < 0) {
        current = null;
        storedUsed = true;
        return storedValid;
      }
      WriteSet.Version version = writes.version();
      storedUsed = version != null && order == 0;
      if (version != null && (version.value() != null || showsDeletions)) {
        current = key;
        ownValue.wrap(version.value() == null ? DELETED : version.value());
        return true;
      }
    }
  }

  @Override
  public byte[] key() {
    return current == null ? stored.key() : current;
  }

  @Override
  public ByteSlice borrowKey() {
    return current == null ? stored.borrowKey() : Entries.super.borrowKey();
  }

  @Override
  public ByteSlice value() {
    return current == null ? stored.value() : ownValue;
  }

  @Override
  public void close() {
    writes.close();
    stored.close();
  }
}

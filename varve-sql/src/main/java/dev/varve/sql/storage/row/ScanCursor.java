package dev.varve.sql.storage.row;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.Cursor;
import org.jspecify.annotations.Nullable;

/// A cursor over entries that can only be scanned. A seek or a change of direction starts a scan.
///
/// @threads one at a time
public final class ScanCursor implements Cursor {
  /// Entries that do not change while they are read.
  public interface Scans {
    /// Starts a scan, which ends the last one. Neither is closed.
    ///
    /// @param from the first key if it exists, or null to start at the edge
    Entries start(byte @Nullable [] from, boolean reverse);
  }

  private final Scans scans;
  private final Runnable close;

  /// Null unless the cursor is valid.
  private @Nullable Entries scan;

  private boolean reverse;

  /// Creates a cursor, which runs `close` to release what the scans read.
  public ScanCursor(Scans scans, Runnable close) {
    this.scans = scans;
    this.close = close;
  }

  private boolean start(byte @Nullable [] from, boolean backward) {
    reverse = backward;
    scan = scans.start(from, backward);
    return step(backward);
  }

  private boolean step(boolean backward) {
    if (backward != reverse) {
      var _ = start(key(), backward);
    }
    scan = scan != null && scan.next() ? scan : null;
    return isValid();
  }

  @Override
  public boolean seekToFirst() {
    return start(null, false);
  }

  @Override
  public boolean seekToLast() {
    return start(null, true);
  }

  @Override
  public boolean seek(byte[] key) {
    return start(key, false);
  }

  @Override
  public boolean seekForPrevious(byte[] key) {
    return start(key, true);
  }

  @Override
  public boolean next() {
    return step(false);
  }

  @Override
  public boolean previous() {
    return step(true);
  }

  @Override
  public boolean isValid() {
    return scan != null;
  }

  @Override
  public byte[] key() {
    return borrowKey().toArray();
  }

  @Override
  public ByteSlice borrowKey() {
    return requireNonNull(scan).borrowKey();
  }

  @Override
  public byte[] value() {
    return borrowValue().toArray();
  }

  @Override
  public ByteSlice borrowValue() {
    return requireNonNull(scan).value();
  }

  @Override
  public long valueSize() {
    return borrowValue().length();
  }

  @Override
  public void close() {
    close.run();
  }
}

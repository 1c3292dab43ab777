package dev.varve.sql.txn;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Varints;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The writes and locks of one transaction in the staging keyspace: their keys, their encoding, and
/// which of them were undone. See `docs/format/sql-staging.md`.
///
/// @threads safe
public final class StagedWrites {
  private static final byte LATEST = 'w';
  private static final byte OLDER = 'o';
  private static final byte COUNTS = 'c';
  private static final int PREFIX_BYTES = 5;
  private static final int LOCKS = (1 << WriteSet.LOCK_BITS) - 1;
  private static final int HAS_VERSION = 0x10;
  private static final int HAS_VALUE = 0x20;

  /// The statement of a version that stands for the stored one at its position.
  private static final int ELSEWHERE = -1;

  private final int id;

  /// The ranges of positions that were undone, as sorted pairs of a start and an end.
  private volatile long[] undone;

  /// Describes the entries of the transaction with this id.
  public StagedWrites(int id, long[] undone) {
    this.id = id;
    this.undone = undone;
  }

  /// Returns the number that distinguishes the transaction's entries.
  public int id() {
    return id;
  }

  /// Returns the undone positions, as sorted pairs of a start and an end.
  public long[] undone() {
    return undone.clone();
  }

  /// Notes that the writes from `start` to before `end` were undone. No write follows them.
  void undo(long start, long end) {
    long[] ranges = undone;
    int kept = ranges.length;
    long from = start;
    while (kept > 0 && ranges[kept - 1] >= from) {
      kept -= 2;
      from = Math.min(from, ranges[kept]);
    }
    long[] changed = Arrays.copyOf(ranges, kept + 2);
    changed[kept] = from;
    changed[kept + 1] = end;
    undone = changed;
  }

  boolean isUndone(long position) {
    int found = Arrays.binarySearch(undone, position);
    return (found >= 0 ? found : -found - 2) % 2 == 0;
  }

  /// Returns the range of all the transaction's entries.
  public KeyRange all() {
    return KeyRange.prefix(ByteBuffer.allocate(Integer.BYTES).putInt(id).array());
  }

  /// Returns the key of the entry for a key of a table or index.
  public byte[] entry(byte[] key) {
    return start(LATEST, key.length).put(key).array();
  }

  /// Returns the range of the entries for a bounded range of keys.
  public KeyRange entries(KeyRange keys) {
    return KeyRange.of(entry(requireNonNull(keys.from())), entry(requireNonNull(keys.to())));
  }

  static byte[] keyOf(byte[] entry) {
    return Arrays.copyOfRange(entry, PREFIX_BYTES, entry.length);
  }

  byte[] older(long position) {
    return start(OLDER, Long.BYTES).putLong(position).array();
  }

  byte[] counts(long position) {
    return start(COUNTS, Long.BYTES).putLong(position).array();
  }

  private ByteBuffer start(byte kind, int more) {
    return ByteBuffer.allocate(PREFIX_BYTES + more).putInt(id).put(kind);
  }

  static boolean isElsewhere(WriteSet.Version version) {
    return version.statement() == ELSEWHERE;
  }

  static byte[] encode(int locks, WriteSet.@Nullable Version version) {
    if (version == null) {
      return new byte[] {(byte) locks};
    }
    byte[] value = version.value();
    long back = version.older() == null ? 0 : version.position() - version.older().position();
    int header = 1 + size(version.statement()) + size(version.position()) + size(back);
    ByteBuffer out = ByteBuffer.allocate(header + (value == null ? 0 : value.length));
    out.put((byte) (locks | HAS_VERSION | (value == null ? 0 : HAS_VALUE)));
    Varints.put(out, version.statement());
    Varints.put(out, version.position());
    Varints.put(out, back);
    return value == null ? out.array() : out.put(value).array();
  }

  static int locks(byte @Nullable [] stored) {
    return stored == null ? 0 : stored[0] & LOCKS;
  }

  private static WriteSet.@Nullable Version decode(byte @Nullable [] stored) {
    if (stored == null || (stored[0] & HAS_VERSION) == 0) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(stored).position(1);
    int statement = (int) Varints.get(in);
    long position = Varints.get(in);
    long back = Varints.get(in);
    return new WriteSet.Version(
        (stored[0] & HAS_VALUE) == 0
            ? null
            : Arrays.copyOfRange(stored, in.position(), stored.length),
        statement,
        0,
        position,
        back == 0 ? null : new WriteSet.Version(null, ELSEWHERE, 0, position - back, null));
  }

  private static int size(long number) {
    return Math.max(1, Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(number), 7));
  }

  /// Returns the last write to a key that was not undone, or null.
  public WriteSet.@Nullable Version latest(KeyspaceView staging, byte[] key) {
    return read(staging, staging.get(entry(key)), Integer.MAX_VALUE);
  }

  /// Returns the last version of an entry that was written before a statement and not undone.
  WriteSet.@Nullable Version read(KeyspaceView staging, byte @Nullable [] stored, int statement) {
    return before(staging, decode(stored), statement);
  }

  WriteSet.@Nullable Version before(
      KeyspaceView staging, WriteSet.@Nullable Version newest, int statement) {
    WriteSet.Version found = newest;
    while (found != null) {
      if (isElsewhere(found)) {
        found = decode(staging.get(older(found.position())));
      } else if (found.statement() >= statement || isUndone(found.position())) {
        found = found.older();
      } else {
        break;
      }
    }
    return found;
  }

  /// Scans the writes to a bounded range of keys that precede a statement.
  public WriteScan scan(KeyspaceView staging, KeyRange keys, boolean reverse, int statement) {
    return new WriteScan() {
      private final Cursor cursor = staging.cursor(entries(keys));
      private boolean started;

      @Override
      public byte @Nullable [] next() {
        boolean valid =
            started
                ? cursor.isValid() && (reverse ? cursor.previous() : cursor.next())
                : reverse ? cursor.seekToLast() : cursor.seekToFirst();
        started = true;
        return valid ? keyOf(cursor.key()) : null;
      }

      @Override
      public WriteSet.@Nullable Version version() {
        return read(staging, cursor.value(), statement);
      }

      @Override
      public void close() {
        cursor.close();
      }
    };
  }
}

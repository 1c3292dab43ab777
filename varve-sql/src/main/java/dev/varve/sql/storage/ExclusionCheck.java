package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.MergedEntries;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.txn.ExclusionClaims;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.range.Range;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Enforces an exclusion constraint for one new row.
///
/// A *group* is the rows that are equal in the parts with `=`. The writer first claims the row's
/// values, which waits for transactions with a conflicting claim. Later writers wait for it in
/// turn, so it then needs to search only the committed entries of the group and its own.
final class ExclusionCheck {
  /// Claims stay in memory. After so many, a transaction locks whole groups instead.
  private static final int CLAIMS_MAX = 1024;

  @SuppressWarnings("ArrayRecordComponent") // Entries are never compared.
  private record Entry(byte[] key, @Nullable Object[] values) {}

  private final TableRows rows;
  private final IndexKeys keys;
  private final Index index;
  private final WriteSet set;
  private final @Nullable Object[] values;
  private final byte[] group;
  private final byte[] prefix;

  private ExclusionCheck(TableRows rows, IndexKeys keys, @Nullable Object[] values) {
    this.rows = rows;
    this.keys = keys;
    this.values = values;
    index = keys.index;
    set = rows.writes(index);
    group = keys.prefix(values, requireNonNull(index.shape().exclusion()).equalParts());
    prefix = keys.prefix(values, values.length);
  }

  /// Returns null if the index is not an exclusion constraint, or the row can conflict with no
  /// other.
  static @Nullable ExclusionCheck of(
      StatementContext context, TableRows rows, IndexKeys keys, @Nullable Object[] row) {
    if (!keys.index.isExclusion()) {
      return null;
    }
    @Nullable Object[] values = keys.valuesOrNulls(context, row);
    return Arrays.stream(values).anyMatch(Objects::isNull)
            || (keys.isDisjoint && values[values.length - 1] instanceof Range r && r.isEmpty())
        ? null
        : new ExclusionCheck(rows, keys, values);
  }

  /// Throws or defers an error if the row, whose entry is not written yet, has a conflict.
  ///
  /// @param existing whether a schema change, which has locked the table, adds the row
  void enforce(StatementContext context, byte[] rowKey, boolean existing) {
    boolean defers = !existing && index.deferral().deferrable();
    if (!existing) {
      claim(context);
    }
    Entry other = findConflict(context, !defers);
    if (other != null && !defers) {
      throw violation(context, values, other, existing);
    }
    if (other != null) {
      byte[] key = Keys.concat(prefix, rowKey);
      context.transaction.charge(256 + 3L * key.length + Values.sizeOfAll(values));
      context
          .transaction
          .deferred()
          .add(
              context,
              rows.table,
              rows.table,
              index.name(),
              index.deferral(),
              at -> recheck(at, key));
    }
  }

  /// Returns whether the row has a conflict, for `ON CONFLICT DO NOTHING`.
  boolean collides(StatementContext context) {
    claim(context);
    Entry other = findConflict(context, true);
    if (other != null
        && context.transaction.hasFixedSnapshot()
        && set.version(other.key, Integer.MAX_VALUE) == null
        && context.read(index.space(), other.key) == null) {
      throw context.transaction.conflict();
    }
    return other != null;
  }

  private void claim(StatementContext context) {
    ExclusionClaims claims = SpaceState.of(set).claims;
    if (claims.count(set) >= CLAIMS_MAX) {
      set.space.lock(set, group, WriteSet.WRITE);
      return;
    }
    set.space.lock(set, group, WriteSet.SHARE);
    // A field starts with a byte below 255, so this key is neither a group nor an entry.
    byte[] lock =
        Keys.concat(
            Keys.start(index.space()).toByteArray(),
            ByteBuffer.allocate(1 + Long.BYTES)
                .put((byte) 255)
                .putLong(claims.nextNumber())
                .array());
    set.space.lock(set, lock, WriteSet.WRITE);
    context.transaction.charge(128 + group.length + Values.sizeOfAll(values));
    ExclusionClaims.Claim own = new ExclusionClaims.Claim(set, group, lock, values);
    ExclusionClaims.Claim rival;
    while ((rival = claims.add(own, other -> keys.conflict(context, values, other))) != null) {
      await(context, rival.lock());
      claims.remove(rival);
    }
  }

  private void await(StatementContext context, byte[] key) {
    long locks = context.transaction.lockCount();
    set.space.lock(set, key, WriteSet.SHARE);
    context.transaction.unlockAfter(locks);
  }

  /// Waits for a transaction that is removing an entry, and returns whether the entry remains.
  private boolean remains(StatementContext context, Entry entry) {
    if (set.space.isBeingDeleted(set, entry.key)) {
      await(context, entry.key);
    }
    return set.latest(entry.key) != null;
  }

  private @Nullable Entry findConflict(StatementContext context, boolean waits) {
    while (true) {
      Entry other = search(context, prefix, null);
      if (other == null || !waits || remains(context, other)) {
        return other;
      }
    }
  }

  /// Returns an entry besides `own` that conflicts with the row. Among disjoint ranges, only the
  /// two around the row's position can.
  private @Nullable Entry search(StatementContext context, byte[] position, byte @Nullable [] own) {
    Predicate<Entry> conflicts =
        entry -> !Arrays.equals(entry.key, own) && keys.conflict(context, values, entry.values);
    if (!keys.isDisjoint) {
      return first(context, KeyRange.all(), false, conflicts);
    }
    Entry below = first(context, KeyRange.lessThan(position), true, _ -> true);
    if (below != null && conflicts.test(below)) {
      return below;
    }
    Entry above =
        first(
            context,
            KeyRange.atLeast(position).intersect(KeyRange.lessThan(end())),
            false,
            e -> !Arrays.equals(e.key, own));
    return above != null && conflicts.test(above) ? above : null;
  }

  /// Returns the key before the ranges that start where the row's ends. A scan that went further
  /// could pass any number of deleted entries.
  private byte[] end() {
    @Nullable Object[] limit = values.clone();
    Range range = (Range) requireNonNull(values[values.length - 1]);
    limit[limit.length - 1] = new Range(range.definition(), range.to(), new Range.End(null, false));
    return keys.prefix(limit, limit.length);
  }

  /// Checks a conflict that was deferred.
  ///
  /// Overlapping ranges can hide each other from [#search]. But if any overlap, then two neighbours
  /// do, and a deferred check lies at or between them. So the check of a removed entry compares the
  /// two that were around it.
  private void recheck(StatementContext context, byte[] key) {
    while (true) {
      Entry one;
      Entry other;
      if (set.latest(key) != null) {
        one = new Entry(key, values);
        other = search(context, key, key);
      } else if (keys.isDisjoint) {
        one = first(context, KeyRange.lessThan(key), true, _ -> true);
        other = first(context, KeyRange.atLeast(key), false, _ -> true);
      } else {
        return;
      }
      if (one == null || other == null || !keys.conflict(context, one.values, other.values)) {
        return;
      }
      if (remains(context, one) && remains(context, other)) {
        throw violation(context, one.values, other, false);
      }
    }
  }

  /// Returns the first entry of the group in a range that passes a test.
  private @Nullable Entry first(
      StatementContext context, KeyRange part, boolean reverse, Predicate<Entry> test) {
    KeyRange range = KeyRange.prefix(group).intersect(part);
    context.transaction.observe(index.space());
    try (Entries entries =
        MergedEntries.of(
            SpaceState.of(set).committed(range, reverse), set, range, reverse, Integer.MAX_VALUE)) {
      while (entries.next()) {
        context.checkCancelled();
        Entry entry = read(context, entries.key(), entries.value().toArray());
        if (entry != null && test.test(entry)) {
          return entry;
        }
      }
    }
    return null;
  }

  /// Returns null if a commit has removed the entry since the scan began.
  private @Nullable Entry read(StatementContext context, byte[] key, byte[] rowKey) {
    byte[] stored = rows.writes.latest(rowKey);
    if (stored == null) {
      return null;
    }
    @Nullable Object[] found;
    try {
      found = keys.valuesOrNulls(context, context.pieces().decode(rows.table, stored));
    } catch (SqlException e) {
      // The row is not locked, so a commit may just have replaced it and deleted its pieces.
      if (!RowCodec.hasReferences(stored) || Arrays.equals(stored, rows.writes.latest(rowKey))) {
        throw e;
      }
      context.checkCancelled();
      return read(context, key, rowKey);
    }
    return Arrays.equals(key, Keys.concat(keys.prefix(found, found.length), rowKey))
        ? new Entry(key, found)
        : null;
  }

  private SqlException violation(
      StatementContext context, @Nullable Object[] one, Entry other, boolean existing) {
    return new Violations(context, rows.table).excluded(index, one, other.values, existing);
  }
}

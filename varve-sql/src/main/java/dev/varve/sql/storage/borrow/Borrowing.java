package dev.varve.sql.storage.borrow;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Makes a space, the *copy*, show the entries of another, the *source*, under its own keys. An
/// entry of its own overrides the source's, and a *mask* hides it.
///
/// @threads immutable
public final class Borrowing {
  private static final byte FORMAT = 1;
  private static final int FIXED_BYTES = 19;

  public final Space source;
  public final Space copy;
  public final Space masks;
  private final EntryForm form;
  private final byte[] sourcePrefix;
  private final byte[] copyPrefix;
  private final byte[] maskPrefix;
  private final byte[] sourceRows;
  private final byte[] copyRows;

  /// A space, and the id of the space that holds its table's rows.
  public record Side(Space space, int rows) {}

  /// @param masks an unused id
  public Borrowing(Side source, Side copy, int masks, EntryForm form) {
    this.source = source.space;
    this.copy = copy.space;
    this.masks = new Space(masks, copy.space.engine());
    this.form = form;
    sourcePrefix = prefix(source.space.id());
    copyPrefix = prefix(copy.space.id());
    maskPrefix = prefix(masks);
    sourceRows = prefix(source.rows);
    copyRows = prefix(copy.rows);
  }

  private byte[] prefix(int id) {
    return Keys.start(new Space(id, copy.engine())).toByteArray();
  }

  /// Returns the stored form, which lacks the copy's id.
  public byte[] encode() {
    return ByteBuffer.allocate(FIXED_BYTES + form.widths().length)
        .put(FORMAT)
        .put((byte) copy.engine().code())
        .putInt(source.id())
        .putInt(Keys.spaceId(sourceRows))
        .putInt(Keys.spaceId(copyRows))
        .putInt(masks.id())
        .put((byte) form.kind().name().charAt(0))
        .put(form.widths())
        .array();
  }

  /// Reads the result of [#encode].
  public static Borrowing decode(int copy, byte[] record) {
    if (record.length < FIXED_BYTES || record[0] != FORMAT) {
      throw unreadable();
    }
    ByteBuffer in = ByteBuffer.wrap(record).position(1);
    TableEngine engine = TableEngine.ofCode(in.get());
    Side from = new Side(new Space(in.getInt(), engine), in.getInt());
    Side to = new Side(new Space(copy, engine), in.getInt());
    int masks = in.getInt();
    EntryForm.Kind kind =
        switch (in.get()) {
          case 'R' -> EntryForm.Kind.ROWS;
          case 'P' -> EntryForm.Kind.PLAIN;
          case 'U' -> EntryForm.Kind.UNIQUE;
          default -> throw unreadable();
        };
    return new Borrowing(
        from,
        to,
        masks,
        new EntryForm(kind, Arrays.copyOfRange(record, FIXED_BYTES, record.length)));
  }

  private static SqlException unreadable() {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED,
        "a table's link to its template has an unknown format; upgrade Varve");
  }

  /// Returns the key that hides one of the copy's keys in the source.
  byte[] mask(byte[] key) {
    return Keys.concat(maskPrefix, key);
  }

  /// Returns whether values are the same in both spaces.
  boolean holdsRows() {
    return form.kind() == EntryForm.Kind.ROWS;
  }

  /// Returns the copy's key for an entry of the source.
  byte[] key(byte[] sourceKey, long valueBytes) {
    int end = fieldsEnd(sourceKey, valueBytes);
    byte[] key = end < 0 ? sourceKey : replace(sourceKey, end, sourceRows, copyRows);
    return replace(key, 0, sourcePrefix, copyPrefix);
  }

  /// Returns the copy's value for one of the source.
  byte[] value(byte[] sourceValue) {
    return holdsRows() ? sourceValue : replace(sourceValue, 0, sourceRows, copyRows);
  }

  /// Returns where the row key starts in an index entry of the source, or -1.
  private int fieldsEnd(byte[] sourceKey, long valueBytes) {
    return form.hasRowKey(sourceKey, sourcePrefix.length)
        ? (int) (sourceKey.length - valueBytes)
        : -1;
  }

  /// Returns whether [#roughSourceKey] is exact.
  boolean isSimple(byte[] key) {
    return !form.hasRowKey(key, copyPrefix.length);
  }

  /// Returns the source's key for one of the copy, but leaves a row key at its end unchanged.
  byte[] roughSourceKey(byte[] key) {
    return moved(key, 0, copyPrefix, sourcePrefix);
  }

  /// Returns the position in the source that corresponds to any position in the copy.
  ///
  /// Only an entry's value tells where its row key starts. If any entry has the same fields as the
  /// key, then so does one of the two next to the rough position.
  byte[] sourceKey(byte[] key, Cursor entries) {
    byte[] rough = roughSourceKey(key);
    for (int side = isSimple(key) ? 2 : 0; side < 2; side++) {
      if (side == 0 ? entries.seek(rough) : entries.seekForPrevious(rough)) {
        byte[] near = entries.key();
        int end = fieldsEnd(near, entries.valueSize());
        if (end >= 0 && end <= rough.length && Arrays.equals(near, 0, end, rough, 0, end)) {
          return moved(rough, end, copyRows, sourceRows);
        }
      }
    }
    return rough;
  }

  /// Replaces a space's prefix at an offset. A position outside that space stays on its side.
  private static byte[] moved(byte[] key, int at, byte[] from, byte[] to) {
    int order =
        Arrays.compareUnsigned(
            key, at, Math.min(key.length, at + from.length), from, 0, from.length);
    return order == 0
        ? replace(key, at, from, to)
        : Keys.concat(
            Arrays.copyOf(key, at), order < 0 ? to : requireNonNull(KeyRange.prefix(to).to()));
  }

  private static byte[] replace(byte[] bytes, int at, byte[] from, byte[] to) {
    int end = at + from.length;
    if (end > bytes.length || !Arrays.equals(bytes, at, end, from, 0, from.length)) {
      throw new SqlException(
          SqlState.DATA_CORRUPTED, "an index entry of a template names no row of its table");
    }
    byte[] result = Arrays.copyOf(bytes, bytes.length - from.length + to.length);
    System.arraycopy(to, 0, result, at, to.length);
    System.arraycopy(bytes, end, result, at + to.length, bytes.length - end);
    return result;
  }
}

package dev.varve.server.datatype;

import dev.varve.kv.ByteSlice;
import dev.varve.server.writepath.Scan;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The start of a key's stored record. The type's own encoding, the body, follows it.
///
/// @param expiresAt milliseconds since the epoch, or 0 for no expiry
/// @param id the prefix of the value's parts, or 0 if the body is the whole value
/// @param lastNumber the highest part number allocated under `id`
/// @param log null if the stored pages are current
record Header(
    Type type,
    long expiresAt,
    FieldTimes fields,
    long id,
    long lastNumber,
    ChangeLog.@Nullable Position log) {
  static final Header ABSENT = new Header(Type.NONE, 0, FieldTimes.NONE, 0, 0, null);

  private static final int TYPE_MASK = 0x0f;
  private static final int EXPIRES = 0x10;
  private static final int HAS_PARTS = 0x20;
  private static final int FIELDS_EXPIRE = 0x40;
  private static final int HAS_LOG = 0x80;

  /// The headers that are only a type, by its code.
  private static final Header[] PLAIN =
      Arrays.stream(Type.values())
          .map(type -> new Header(type, 0, FieldTimes.NONE, 0, 0, null))
          .toArray(Header[]::new);

  /// When the fields of a hash expire.
  ///
  /// @param first the earliest time, or 0 if no field expires
  /// @param last the latest time if every field expires, otherwise 0
  record FieldTimes(long first, long last) {
    static final FieldTimes NONE = new FieldTimes(0, 0);
  }

  static Header of(byte[] record) {
    return read(record, 0, (record[0] & HAS_PARTS) != 0);
  }

  /// Reads only the type and the times of a scan's current record, which saves copying it.
  static Header timesOf(Scan scan) {
    ByteSlice record = scan.borrowValue();
    return read(record.array(), record.offset(), false);
  }

  private static Header read(byte[] record, int at, boolean hasParts) {
    if (!hasParts && (record[at] & (EXPIRES | FIELDS_EXPIRE)) == 0) {
      return PLAIN[record[at] & TYPE_MASK];
    }
    boolean expires = (record[at] & EXPIRES) != 0;
    boolean fieldsExpire = (record[at] & FIELDS_EXPIRE) != 0;
    int fieldsAt = at + (expires ? 9 : 1);
    int idAt = fieldsAt + (fieldsExpire ? 16 : 0);
    return new Header(
        Type.ofCode(record[at] & TYPE_MASK),
        expires ? Bytes.longAt(record, at + 1) : 0,
        fieldsExpire
            ? new FieldTimes(Bytes.longAt(record, fieldsAt), Bytes.longAt(record, fieldsAt + 8))
            : FieldTimes.NONE,
        hasParts ? Bytes.longAt(record, idAt) : 0,
        hasParts ? Bytes.longAt(record, idAt + 8) : 0,
        hasParts && (record[at] & HAS_LOG) != 0
            ? ChangeLog.Position.read(record, idAt + 16)
            : null);
  }

  Header withParts(long newId, long newLastNumber) {
    return new Header(type, expiresAt, fields, newId, newLastNumber, newId == 0 ? null : log);
  }

  int length() {
    return 1
        + (expiresAt == 0 ? 0 : 8)
        + (fields.first == 0 ? 0 : 16)
        + (id == 0 ? 0 : 16)
        + (log == null ? 0 : log.length());
  }

  boolean isLiveAt(long now) {
    return type != Type.NONE && !hasPassed(expiresAt, now) && !hasPassed(fields.last, now);
  }

  static boolean hasPassed(long time, long now) {
    return time != 0 && time < now;
  }

  /// Returns the key's time in the expiry index, or 0 if neither it nor a field expires.
  long dueAt() {
    return expiresAt == 0 || fields.first == 0
        ? Math.max(expiresAt, fields.first)
        : Math.min(expiresAt, fields.first);
  }

  byte[] encode(byte[] body) {
    byte[] record = Bytes.after(length(), body);
    int flags = type.code;
    int at = 1;
    if (expiresAt != 0) {
      flags |= EXPIRES;
      Bytes.putLong(record, at, expiresAt);
      at += 8;
    }
    if (fields.first != 0) {
      flags |= FIELDS_EXPIRE;
      Bytes.putLong(record, at, fields.first);
      Bytes.putLong(record, at + 8, fields.last);
      at += 16;
    }
    if (id != 0) {
      flags |= HAS_PARTS;
      Bytes.putLong(record, at, id);
      Bytes.putLong(record, at + 8, lastNumber);
    }
    if (log != null) {
      flags |= HAS_LOG;
      log.write(record, at + 16);
    }
    record[0] = (byte) flags;
    return record;
  }
}

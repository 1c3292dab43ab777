package dev.varve.server.datatype;

/// The start of a key's stored record. The type's own encoding, the body, follows it.
///
/// @param expiresAt milliseconds since the epoch, or 0 for no expiry
/// @param id the prefix of the value's parts, or 0 if the body is the whole value
/// @param lastNumber the highest part number allocated under `id`
record Header(Type type, long expiresAt, long id, long lastNumber) {
  static final Header ABSENT = new Header(Type.NONE, 0, 0, 0);

  private static final int TYPE_MASK = 0x0f;
  private static final int EXPIRES = 0x10;
  private static final int HAS_PARTS = 0x20;

  static Header of(byte[] record) {
    boolean expires = (record[0] & EXPIRES) != 0;
    boolean hasParts = (record[0] & HAS_PARTS) != 0;
    int idAt = expires ? 9 : 1;
    return new Header(
        Type.ofCode(record[0] & TYPE_MASK),
        expires ? Bytes.longAt(record, 1) : 0,
        hasParts ? Bytes.longAt(record, idAt) : 0,
        hasParts ? Bytes.longAt(record, idAt + 8) : 0);
  }

  int length() {
    return 1 + (expiresAt == 0 ? 0 : 8) + (id == 0 ? 0 : 16);
  }

  boolean isLiveAt(long now) {
    return type != Type.NONE && (expiresAt == 0 || now <= expiresAt);
  }

  byte[] encode(byte[] body) {
    byte[] record = Bytes.after(length(), body);
    record[0] = (byte) (type.code | (expiresAt == 0 ? 0 : EXPIRES) | (id == 0 ? 0 : HAS_PARTS));
    if (expiresAt != 0) {
      Bytes.putLong(record, 1, expiresAt);
    }
    if (id != 0) {
      Bytes.putLong(record, length() - 16, id);
      Bytes.putLong(record, length() - 8, lastNumber);
    }
    return record;
  }
}

package dev.varve.server.datatype;

import dev.varve.server.reply.CommandException;
import dev.varve.server.tuning.Shortcut;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A key and its record. An expired key reads as missing; the next write removes what it left.
public final class Entry {
  private final Database db;
  private final byte[] key;
  private final byte[] storedKey;
  private Header stored;
  private byte[] record;
  private Type type;
  private long expiresAt;
  private Parts parts;
  private Header.FieldTimes fields;

  /// Whether the key exists as last read or saved. Unlike [#exists], [#reset] does not change it.
  private boolean present;

  /// Whether the stored record has expired, which the first write reports.
  private boolean lapsed;

  /// Whether a save deleted the key, which the next event reports.
  private boolean emptied;

  Entry(Database db, byte[] key, byte[] storedKey, byte @Nullable [] record) {
    this.db = db;
    this.key = key;
    this.storedKey = storedKey;
    this.record = record == null ? Bytes.EMPTY : record;
    stored = record == null ? Header.ABSENT : Header.of(record);
    Header live = stored.isLiveAt(db.now()) ? stored : Header.ABSENT;
    type = live.type();
    expiresAt = live.expiresAt();
    fields = live.fields();
    present = type != Type.NONE;
    lapsed = !present && record != null;
    parts = new Parts(this, live.id(), live.lastNumber(), live.log());
  }

  public boolean exists() {
    return type != Type.NONE;
  }

  public Type type() {
    return type;
  }

  /// Returns the expiry time in milliseconds since the epoch, or 0 if there is none.
  public long expiresAt() {
    return expiresAt;
  }

  /// Returns whether the key's record holds the whole value.
  public boolean isInline() {
    return parts.id() == 0;
  }

  /// Returns the stored bytes before compression. Reads the whole value, unless it is in blocks.
  public long storedBytes() {
    long[] total = {(long) storedKey.length + record.length};
    if ((type == Type.STRING || (type == Type.JSON && !JsonValue.isTree(this)))
        && !isInline()
        && !Blocks.of(this).split()) {
      return total[0] + Blocks.of(this).storedBytes();
    }
    parts.forEach((partKey, value) -> total[0] += (long) partKey.length + value.length);
    return total[0];
  }

  /// Forgets the value and its expiry, so that the next save replaces them. Returns this entry.
  public Entry reset() {
    type = Type.NONE;
    expiresAt = 0;
    fields = Header.FieldTimes.NONE;
    dropParts();
    return this;
  }

  /// Forgets the parts, so that the next save discards them.
  void dropParts() {
    if (!isInline()) {
      parts = new Parts(this, 0, 0, null);
    }
  }

  /// Replaces a value of any type with a string that expires at `time`, or never for 0.
  public void setString(byte[] value, long time) {
    setString(value, time, false);
  }

  /// Replaces a value like [#setString(byte[], long)].
  ///
  /// @param similar whether the value probably differs little from the one that it replaces
  public void setString(byte[] value, long time, boolean similar) {
    int reused = type == Type.STRING ? Blocks.reusable(this, value.length) : 0;
    if (reused == 0) {
      reset();
    }
    expiresAt = time;
    save(Type.STRING, reused == 0 ? value : Blocks.write(this, value, reused, similar));
  }

  /// Sets the expiry time of an existing key, or deletes the key if that time has come.
  public void expireAt(long time) {
    if (time <= db.now()) {
      delete();
    } else {
      expiresAt = time;
      save(type, body());
    }
  }

  /// Removes the expiry time and returns whether there was one.
  public boolean persist() {
    if (expiresAt == 0) {
      return false;
    }
    expiresAt = 0;
    save(type, body());
    return true;
  }

  /// Deletes the key in constant time and returns whether it existed.
  public boolean delete() {
    boolean existed = exists();
    reset();
    present = false;
    if (stored.type() != Type.NONE) {
      reportLapse();
      db.storage().keys.delete(storedKey);
      replaceHeader(Header.ABSENT);
      db.notifyChanged(key);
    }
    return existed;
  }

  /// Deletes the stored record without reporting that it has expired.
  void discard() {
    lapsed = false;
    delete();
  }

  private void reportLapse() {
    if (!lapsed) {
      return;
    }
    lapsed = false;
    if (Header.hasPassed(stored.expiresAt(), now())) {
      db.owner().expiredKeys++;
      announce(EventClass.EXPIRED, "expired");
    } else {
      countExpiredFields(Members.storedFields(parts, new Packed(body())));
      announce(EventClass.HASH, "hexpired");
      announce(EventClass.GENERIC, "del");
    }
  }

  /// Reports a keyspace event of this key, followed by `del` if the change left a collection empty.
  /// Subscribers get it once the command's writes are durable.
  public void announce(EventClass eventClass, String event) {
    db.announce(eventClass, event, key);
    announceEmptied();
  }

  /// Reports a stored result. An empty one has no event of its own.
  public void announceStored(EventClass eventClass, String event) {
    if (exists()) {
      db.announce(eventClass, event, key);
    }
    announceEmptied();
  }

  private void announceEmptied() {
    if (emptied) {
      emptied = false;
      db.announce(EventClass.GENERIC, "del", key);
    }
  }

  long now() {
    return db.now();
  }

  boolean hasLapsedFields() {
    return Header.hasPassed(fields.first(), now());
  }

  void setFieldTimes(Header.FieldTimes times) {
    fields = times;
  }

  void countExpiredFields(long count) {
    db.owner().expiredFields += count;
  }

  /// Moves the value and its expiry to a different key without reading its parts.
  public void moveTo(Entry target) {
    saveAs(target, parts);
    stored = stored.withParts(0, 0); // The target owns the parts now.
    delete();
  }

  /// Copies the value and its expiry to a different key.
  public void copyTo(Entry target) {
    saveAs(target, parts.copy());
  }

  private void saveAs(Entry target, Parts targetParts) {
    target.parts = targetParts.moveTo(target);
    target.expiresAt = expiresAt;
    target.fields = fields;
    target.present = false; // As in Redis, a replaced target counts as new.

    target.save(type, body());
    owner().older.arrived(owner().raw, target.storedKey, target.record);
  }

  /// Returns whether the key exists.
  ///
  /// @throws CommandException if it has another type
  boolean holds(Type expected) {
    if (type != expected && exists()) {
      throw CommandException.wrongType();
    }
    return exists();
  }

  /// Returns the body of a collection, which is empty if the key is missing.
  Packed packed(Type expected) {
    return holds(expected) ? new Packed(body()) : Packed.EMPTY;
  }

  Allowance allowance() {
    return db.allowance();
  }

  Databases owner() {
    return db.owner();
  }

  Storage storage() {
    return db.storage();
  }

  DatabaseKey databaseKey() {
    return new DatabaseKey(db.index(), key);
  }

  Parts parts() {
    return parts;
  }

  byte[] record() {
    return record;
  }

  int bodyOffset() {
    return stored.length();
  }

  private byte[] body() {
    return Bytes.tail(record, bodyOffset());
  }

  /// Saves a collection, or deletes the key if the collection is empty.
  void saveOrDelete(Type newType, long size, Packed body) {
    if (size == 0) {
      deleteEmptied();
    } else {
      save(newType, body.bytes());
    }
  }

  /// Deletes a collection that has lost its last element.
  void deleteEmptied() {
    emptied = present;
    delete();
  }

  void save(Type newType, byte[] body) {
    saveQuietly(newType, body);
    db.notifyChanged(key);
  }

  /// Saves without aborting transactions that watch the key or waking clients blocked on it.
  void saveQuietly(Type newType, byte[] body) {
    if (key.length > Database.KEY_BYTES_MAX) {
      throw CommandException.error("key is longer than " + Database.KEY_BYTES_MAX + " bytes");
    }
    reportLapse();
    if (!present) {
      present = true;
      db.announce(EventClass.NEW, "new", key);
    }
    parts.flush();
    type = newType;
    boolean moves = type == Type.STRING && isInline() && Blocks.suit(db.storage(), body.length);
    byte[] saved = moves ? Blocks.write(this, body, 0, false) : body;
    Header header =
        new Header(type, expiresAt, fields, parts.id(), parts.lastNumber(), parts.log());
    byte[] updated = header.encode(saved);
    // Changing an element of a large value often leaves the record as it is.
    if (isInline()
        || header.id() != stored.id()
        || !Arrays.equals(updated, record)
        || !db.tuning().allows(Shortcut.UNCHANGED_RECORD)) {
      db.storage().keys.put(storedKey, updated);
    }
    record = updated;
    replaceHeader(header);
  }

  /// Writes back up to `pages` pages, which no client can notice. Returns whether more remain.
  boolean checkpoint(int pages) {
    if (parts.log() != null) {
      parts.checkpoint(pages);
      saveQuietly(type, body());
    }
    return parts.log() != null;
  }

  /// Returns the id of the stored value's parts, even if it has expired.
  long storedId() {
    return stored.id();
  }

  /// Replaces the record, or removes it if `replacement` is empty. The caller sees to the parts.
  void install(byte[] replacement) {
    if (replacement.length == 0) {
      db.storage().keys.delete(storedKey);
    } else {
      db.storage().keys.put(storedKey, replacement);
    }
    Header header = replacement.length == 0 ? Header.ABSENT : Header.of(replacement);
    owner().older.arrived(owner().raw, storedKey, replacement);
    db.changed(key, stored, header);
    db.notifyChanged(key);
  }

  private void replaceHeader(Header header) {
    if (stored.id() != 0 && stored.id() != header.id()) {
      db.storage().discardValue(stored.id());
    }
    db.changed(key, stored, header);
    stored = header;
  }
}

package dev.varve.sql.storage;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.catalog.TaggedRecord;
import dev.varve.sql.function.LargeObjects;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.MergedEntries;
import dev.varve.sql.txn.WriteSet;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores large objects in a space of their own, as `docs/format/sql.md` describes. The lock on an
/// object's header covers its pages.
public record LargeObjectPages(StatementContext context, int database) implements LargeObjects {
  static final Space SPACE = new Space(Integer.MAX_VALUE, TableEngine.LSM);
  private static final long OID_END = 1L << 32;

  private static final int HEADER = 0;
  private static final int PAGE = 1;
  private static final int COMMENTED = 2;

  /// Returns whether a role has become the owner or a grantee of an object after a statement's
  /// snapshot.
  public static boolean hasNewMention(StatementContext context, String role) {
    SpaceState state = context.transaction.store.find(SPACE);
    if (state == null || state.lastCommit <= context.view.commit) {
      return false;
    }
    try (StatementContext latest =
        new StatementContext(context, context.transaction.store.view(), context.schema())) {
      for (Entry database : DatabaseSettings.all(latest.view.schema.catalog())) {
        LargeObjectPages seen = new LargeObjectPages(context, database.id());
        for (Iterator<Header> all = new LargeObjectPages(latest, database.id()).all();
            all.hasNext(); ) {
          Header header = all.next();
          if (mentions(header, role) && !mentions(seen.find(header.oid()), role)) {
            return true;
          }
        }
      }
      return false;
    }
  }

  private static boolean mentions(@Nullable Header header, String role) {
    return header != null && header.grants().roles().contains(role);
  }

  private SqlTransaction transaction() {
    return context.transaction;
  }

  private byte[] headerKey(long oid) {
    return key(HEADER, oid).array();
  }

  private ByteBuffer key(int kind, long oid) {
    byte[] prefix = Keys.start(SPACE).toByteArray();
    return ByteBuffer.allocate(
            prefix.length + Integer.BYTES + 1 + Long.BYTES * (kind == PAGE ? 2 : 1))
        .put(prefix)
        .putInt(database)
        .put((byte) kind)
        .putLong(oid);
  }

  private byte[] pageKey(long oid, long page) {
    return key(PAGE, oid).putLong(page).array();
  }

  /// Reading must not create the keyspace.
  private boolean exists() {
    SqlStore store = transaction().store;
    if (store.find(SPACE) == null
        && store.storage.store().findLayerKeyspace(Storage.LAYER, "lsm").isPresent()) {
      store.open(SPACE);
    }
    return store.find(SPACE) != null;
  }

  private byte @Nullable [] get(byte[] key) {
    WriteSet own = transaction().findWrites(SPACE);
    WriteSet.Version version = own == null ? null : own.version(key, Integer.MAX_VALUE);
    return version != null ? version.value() : context.read(SPACE, key);
  }

  private void put(byte[] key, byte @Nullable [] value) {
    context.checkCancelled();
    transaction().write(lockKey(key), value, 0);
  }

  private WriteSet.Node lockKey(byte[] key) {
    SpaceState state = transaction().store.open(SPACE);
    return state.lock(transaction().writes(state), key, WriteSet.WRITE);
  }

  /// Returns the first key in a range, with the statement's own writes, or null.
  private byte @Nullable [] first(byte[] from, byte[] to) {
    KeyRange range = KeyRange.closed(from, to);
    WriteSet own = transaction().findWrites(SPACE);
    Entries stored = context.view.entries(SPACE, range, false);
    try (Entries entries =
        own == null || own.isEmpty()
            ? stored
            : MergedEntries.of(stored, own, range, false, Integer.MAX_VALUE)) {
      return entries.next() ? entries.key() : null;
    }
  }

  private static long last(byte[] key) {
    return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
  }

  @Override
  public List<@Nullable Descriptor> descriptors() {
    return SessionResources.of(transaction()).descriptors();
  }

  @Override
  public @Nullable Header find(long oid) {
    byte[] stored = exists() ? get(headerKey(oid)) : null;
    return stored == null
        ? null
        : TaggedRecord.decode(
            stored,
            in ->
                new Header(
                    oid,
                    in.number(1),
                    in.record(2, Grants::read),
                    in.optionalText(3),
                    in.number(4)));
  }

  @Override
  public Iterator<Header> all() {
    return list(HEADER);
  }

  @Override
  public Iterator<Header> commented() {
    return list(COMMENTED);
  }

  private Iterator<Header> list(int kind) {
    if (!exists()) {
      return Collections.emptyIterator();
    }
    transaction().observe(SPACE);
    return Stream.iterate(after(kind, -1), Objects::nonNull, header -> after(kind, header.oid()))
        .iterator();
  }

  private @Nullable Header after(int kind, long oid) {
    context.checkCancelled();
    byte[] key = first(key(kind, oid + 1).array(), key(kind, OID_END).array());
    return key == null ? null : find(last(key));
  }

  private void markCommented(long oid, boolean commented) {
    byte[] key = key(COMMENTED, oid).array();
    if (commented != (get(key) != null)) {
      put(key, commented ? new byte[0] : null);
    }
  }

  @Override
  public @Nullable Header lock(long oid) {
    transaction().requireWritable();
    byte[] key = headerKey(oid);
    WriteSet.Node node = lockKey(key);
    if (!Arrays.equals(node.set.latest(node), get(key))) {
      throw transaction().conflict();
    }
    return find(oid);
  }

  @Override
  public void put(Header header) {
    Header old = find(header.oid());
    for (String role : header.grants().roles()) {
      if (!mentions(old, role)) {
        transaction().locks().keepRole(context.view.schema.catalog(), role);
      }
    }
    markCommented(header.oid(), header.comment() != null);
    store(header);
  }

  private void store(Header header) {
    put(
        headerKey(header.oid()),
        TaggedRecord.encode(out ->
            out.number(1, header.size())
                .record(2, header.grants(), (o, grants) -> grants.write(o))
                .text(3, header.comment())
                .number(4, header.version() + 1)));
  }

  @Override
  public byte[] read(long oid, long offset, int length) {
    byte[] data = new byte[length];
    for (int done = 0; done < length; ) {
      context.checkCancelled();
      int start = (int) ((offset + done) % PAGE_BYTES);
      int count = Math.min(PAGE_BYTES - start, length - done);
      byte[] page = get(pageKey(oid, (offset + done) / PAGE_BYTES));
      if (page != null && page.length > start) {
        System.arraycopy(page, start, data, done, Math.min(count, page.length - start));
      }
      done += count;
    }
    return data;
  }

  @Override
  public void write(Header header, long offset, byte[] data) {
    for (int done = 0; done < data.length; ) {
      int start = (int) ((offset + done) % PAGE_BYTES);
      int count = Math.min(PAGE_BYTES - start, data.length - done);
      byte[] key = pageKey(header.oid(), (offset + done) / PAGE_BYTES);
      byte[] old = count == PAGE_BYTES || offset + done - start >= header.size() ? null : get(key);
      byte[] page =
          old == null
              ? new byte[start + count]
              : Arrays.copyOf(old, Math.max(old.length, start + count));
      System.arraycopy(data, done, page, start, count);
      put(key, page);
      done += count;
    }
    if (data.length > 0) {
      store(header.withSize(Math.max(header.size(), offset + data.length)));
    }
  }

  @Override
  public void truncate(Header header, long size) {
    removePages(header.oid(), Math.ceilDiv(size, PAGE_BYTES));
    byte[] key = pageKey(header.oid(), size / PAGE_BYTES);
    byte[] page = get(key);
    if (page != null && page.length > size % PAGE_BYTES) {
      put(key, Arrays.copyOf(page, (int) (size % PAGE_BYTES)));
    }
    store(header.withSize(size));
  }

  @Override
  public void copyTo(int target) {
    LargeObjectPages copies = new LargeObjectPages(context, target);
    for (Iterator<Header> all = all(); all.hasNext(); ) {
      Header header = all.next();
      copies.put(header);
      byte[] end = pageKey(header.oid(), Long.MAX_VALUE);
      for (byte[] key = first(pageKey(header.oid(), 0), end);
          key != null;
          key = first(pageKey(header.oid(), last(key) + 1), end)) {
        copies.put(copies.pageKey(header.oid(), last(key)), get(key));
      }
    }
  }

  private void removePages(long oid, long from) {
    byte[] end = pageKey(oid, Long.MAX_VALUE);
    for (byte[] key = first(pageKey(oid, from), end);
        key != null;
        key = first(pageKey(oid, last(key) + 1), end)) {
      put(key, null);
    }
  }

  @Override
  public void delete(Header header) {
    removePages(header.oid(), 0);
    markCommented(header.oid(), false);
    put(headerKey(header.oid()), null);
  }
}

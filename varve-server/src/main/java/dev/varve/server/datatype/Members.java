package dev.varve.server.datatype;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A hash, or a set, whose values are empty. A missing key reads as empty, and an expired field as
/// missing. Changes must be followed by [#save].
public final class Members {
  private static final int EXPIRING_TAG = 2;

  private final Entry entry;
  private final Type type;
  private final MemberMap map;
  private @Nullable FieldExpiries expiries;

  /// The number of fields that have expired and are still stored.
  private long lapsed;

  /// The number of expired fields that were removed since the last save.
  private long removedLapsed;

  private Members(Entry entry, Type type) {
    this.entry = entry;
    this.type = type;
    Packed body = entry.packed(type);
    if (body.tag() == EXPIRING_TAG) {
      map = new MemberMap(entry.parts(), new Packed(body.get(0)));
      expiries = new FieldExpiries(entry.parts(), new Packed(body.get(1)), new Packed(body.get(2)));
      lapsed = entry.hasLapsedFields() ? expiries.countBefore(entry.now()) : 0;
    } else {
      map = new MemberMap(entry.parts(), body);
    }
  }

  public static Members hash(Entry entry) {
    return new Members(entry, Type.HASH);
  }

  public static Members set(Entry entry) {
    return new Members(entry, Type.SET);
  }

  /// Returns the number of fields in the body of a hash with expiring fields.
  static long storedFields(Parts parts, Packed body) {
    return new MemberMap(parts, new Packed(body.get(0))).size();
  }

  public long size() {
    return map.size() - lapsed;
  }

  public boolean contains(byte[] name) {
    return get(name) != null;
  }

  /// Returns [#contains] for the names of another set, which must come in the order of its
  /// [#visitAfter]. Two large sets of similar size are then merged.
  public Predicate<byte[]> containsNamesOf(Members other) {
    return map.containsNamesOf(other.map);
  }

  public byte @Nullable [] get(byte[] name) {
    return hasLapsed(name) ? null : map.get(name);
  }

  private boolean hasLapsed(byte[] name) {
    return lapsed > 0 && Header.hasPassed(expiresAt(name), entry.now());
  }

  /// Returns whether any field has an expiry time.
  public boolean hasExpiringFields() {
    return expiries != null && expiries.size() > lapsed;
  }

  /// Returns the expiry time of an existing field, or 0 if it has none.
  public long expiresAt(byte[] name) {
    return expiries == null ? 0 : expiries.get(name);
  }

  /// Sets the expiry time of an existing field, or removes the field if that time has come.
  public void expireAt(byte[] name, long time) {
    if (time <= entry.now()) {
      remove(name);
      entry.countExpiredFields(1);
      return;
    }
    if (expiries == null) {
      expiries = new FieldExpiries(entry.parts(), Packed.EMPTY, Packed.EMPTY);
    }
    expiries.set(name, time);
  }

  /// Removes the expiry time of an existing field and returns whether it had one.
  public boolean persist(byte[] name) {
    return expiries != null && expiries.set(name, 0) != 0;
  }

  /// Sets a value that does not expire, and returns whether the field is new.
  public boolean put(byte[] name, byte[] value) {
    boolean added = update(name, value);
    persist(name);
    return added;
  }

  /// Like [#put], but keeps the field's expiry time.
  public boolean update(byte[] name, byte[] value) {
    if (hasLapsed(name)) {
      removeLapsed(name);
    }
    return map.put(name, value);
  }

  /// Adds a member to a set and returns whether it is new.
  public boolean add(byte[] name) {
    return !contains(name) && map.put(name, Bytes.EMPTY);
  }

  /// Removes a member and returns whether it existed.
  public boolean remove(byte[] name) {
    if (hasLapsed(name)) {
      return false;
    }
    persist(name);
    return map.remove(name);
  }

  private void removeLapsed(byte[] name) {
    persist(name);
    map.remove(name);
    lapsed--;
    removedLapsed++;
  }

  /// Removes expired fields until their [Storage#weight] reaches `limit`, and returns that weight.
  int removeExpired(int limit) {
    int removed = 0;
    while (lapsed > 0 && removed < limit) {
      byte[] name = requireNonNull(expiries).nameAt(0);
      removeLapsed(name);
      removed += 4 * Storage.weight(name);
    }
    save();
    return removed;
  }

  /// Returns the names by the indexes 0 to `size() - 1`, until the next change.
  public LongFunction<byte[]> indexed() {
    if (lapsed == 0) {
      return map::nameAt;
    }
    if (lapsed > size()) {
      List<byte[]> names = all(true, false);
      return index -> names.get((int) index);
    }
    // Each expired field among the first indexes gives its place to a live one among the last.
    Set<Long> dead = new HashSet<>();
    for (long rank = 0; rank < lapsed; rank++) {
      entry.allowance().charge(0);
      dead.add(map.indexOf(requireNonNull(expiries).nameAt(rank)));
    }
    Iterator<Long> spare =
        LongStream.range(size(), map.size()).boxed().filter(at -> !dead.contains(at)).iterator();
    Map<Long, Long> replaced = new HashMap<>();
    dead.stream().filter(at -> at < size()).forEach(at -> replaced.put(at, spare.next()));
    return index -> map.nameAt(replaced.getOrDefault(index, index));
  }

  /// Visits names and values until the visitor returns false.
  public void visit(BiPredicate<byte[], byte[]> visitor) {
    map.visit(skippingLapsed(visitor));
  }

  /// Like [#visit], but in an order in which a later call can continue.
  ///
  /// @param last the name at which the previous call stopped, or null
  public void visitAfter(byte @Nullable [] last, BiPredicate<byte[], byte[]> visitor) {
    map.visitAfter(last, skippingLapsed(visitor));
  }

  private BiPredicate<byte[], byte[]> skippingLapsed(BiPredicate<byte[], byte[]> visitor) {
    return lapsed == 0 ? visitor : (name, value) -> hasLapsed(name) || visitor.test(name, value);
  }

  /// Visits up to `count` names, or all of a small value, and returns the next cursor, 0 at the
  /// end.
  public long scan(long cursor, long count, Consumer<byte[]> visitor) {
    return map.scan(
        cursor,
        count,
        name -> {
          if (!hasLapsed(name)) {
            visitor.accept(name);
          }
        });
  }

  /// Returns all names, all values, or both alternating, charged to the command's allowance.
  public List<byte[]> all(boolean withNames, boolean withValues) {
    List<byte[]> all = new ArrayList<>();
    visit((name, value) -> {
      if (withNames) {
        entry.allowance().charge(name.length);
        all.add(name);
      }
      if (withValues) {
        entry.allowance().charge(value.length);
        all.add(value);
      }
      return true;
    });
    return all;
  }

  public void save() {
    long expired = removedLapsed + (size() == 0 ? lapsed : 0);
    removedLapsed = 0;
    if (expired > 0) {
      entry.countExpiredFields(expired);
      announce("hexpired");
    }
    Packed body = map.encode();
    FieldExpiries times = expiries;
    if (times == null || times.size() == 0) {
      entry.setFieldTimes(Header.FieldTimes.NONE);
    } else {
      assert times.size() <= map.size() : times.size() + " of " + map.size() + " fields expire";
      long last = times.size() == map.size() ? times.timeAt(times.size() - 1) : 0;
      entry.setFieldTimes(new Header.FieldTimes(times.timeAt(0), last));
      body = Packed.of(EXPIRING_TAG, body.bytes(), times.encodeTimes(), times.encodeOrder());
    }
    entry.saveOrDelete(type, size(), body);
  }

  /// Saves, and reports a keyspace event.
  public void save(String event) {
    save();
    announce(event);
  }

  /// See [Entry#announce].
  public void announce(String event) {
    entry.announce(type == Type.HASH ? EventClass.HASH : EventClass.SET, event);
  }
}

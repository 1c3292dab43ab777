package dev.varve.server.datatype;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A sorted set: a tree ordered by score and member and, once that has outgrown one page, a map
/// from member to score. A missing key reads as empty. Ranges exclude their end. Changes must be
/// followed by [#save].
public final class SortedSetValue {
  private final Entry entry;
  private SortedItems tree;
  private @Nullable MemberMap scores;

  public SortedSetValue(Entry entry) {
    this.entry = entry;
    Packed body = entry.packed(Type.ZSET);
    tree =
        body.tag() != 0
            ? entry.owner().older.sortedSet(entry.owner().raw, entry.parts(), body)
            : new PageTree(entry.parts(), body.size() == 0 ? body : new Packed(body.get(0)), true);
    scores = body.size() < 2 ? null : new MemberMap(entry.parts(), new Packed(body.get(1)));
  }

  public long size() {
    return tree.size();
  }

  /// Returns a member's score, or NaN if it is missing.
  public double score(byte[] member) {
    if (scores != null) {
      byte[] stored = scores.get(member);
      return stored == null ? Double.NaN : decodeScore(Bytes.longAt(stored, 0));
    }
    Packed leaf = root();
    for (int i = 0; i < leaf.size(); i++) {
      if (leaf.compare(i, Long.BYTES, member) == 0) {
        return decodeScore(leaf.longAt(i, 0));
      }
    }
    return Double.NaN;
  }

  /// Returns the number of members that sort before this score and name.
  public long rank(double score, byte[] member) {
    return tree.rank(Bytes.prefixed(member, encodeScore(score)));
  }

  /// Returns the number of members with a lower score, or also an equal one if `inclusive`.
  public long countBelow(double score, boolean inclusive) {
    return tree.rank(Bytes.ofLongs(encodeScore(score) + (inclusive ? 1 : 0)));
  }

  /// Returns the number of members with a lower name, given that names ascend with rank.
  public long rankByName(byte[] name) {
    double lowest = get(0).score();
    if (lowest == get(size() - 1).score()) {
      return rank(lowest, name);
    }
    long low = 0;
    long high = size();
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(get(middle).member(), name) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  public Scored get(long rank) {
    return decode(tree.get(rank));
  }

  public List<Scored> range(long from, long to, boolean reverse) {
    List<Scored> members = new ArrayList<>();
    tree.visit(
        from,
        to,
        reverse,
        item -> {
          entry.allowance().chargeLoaded(item.length);
          return members.add(decode(item));
        });
    return members;
  }

  /// Visits a range of ranks until the visitor returns false.
  public void visit(long from, long to, Predicate<Scored> visitor) {
    visit(from, to, false, visitor);
  }

  public void visit(long from, long to, boolean reverse, Predicate<Scored> visitor) {
    tree.visit(from, to, reverse, item -> visitor.test(decode(item)));
  }

  /// Visits `count` members, or all of a small set, and returns the next cursor, 0 at the end.
  public long scan(long cursor, long count, Consumer<byte[]> visitor) {
    if (scores != null) {
      return scores.scan(cursor, count, visitor);
    }
    range(0, size(), false).forEach(each -> visitor.accept(each.member()));
    return 0;
  }

  /// Sets the score of a member whose current [#score] is `old`.
  public void put(byte[] member, double old, double score) {
    if (!Double.isNaN(old)) {
      tree.remove(Bytes.prefixed(member, encodeScore(old)));
    }
    tree.add(Bytes.prefixed(member, encodeScore(score)));
    if (scores != null) {
      scores.put(member, Bytes.ofLongs(encodeScore(score)));
    } else if (root().tag() > 0) {
      MemberMap index = new MemberMap(entry.parts(), Packed.EMPTY);
      index.spill();
      visit(0, size(), each -> index.put(each.member(), Bytes.ofLongs(encodeScore(each.score()))));
      scores = index;
    }
  }

  /// Removes a member and returns whether it existed.
  public boolean remove(byte[] member) {
    double score = score(member);
    if (Double.isNaN(score)) {
      return false;
    }
    tree.remove(Bytes.prefixed(member, encodeScore(score)));
    return scores == null || scores.remove(member);
  }

  /// Removes a range of ranks and saves the set. Removing all members takes constant time.
  public void removeAndSave(long from, long to) {
    if (from >= to) {
      return;
    }
    if (to - from == size()) {
      entry.deleteEmptied();
      return;
    }
    MemberMap index = scores;
    if (index != null) {
      visit(from, to, each -> index.remove(each.member()));
    }
    tree.remove(from, to);
    save();
  }

  public void save() {
    entry.saveOrDelete(Type.ZSET, size(), encode());
  }

  /// Returns the root of a set that has no map of scores.
  private Packed root() {
    return ((PageTree) tree).root();
  }

  private Packed encode() {
    assert scores == null ? root().tag() == 0 : scores.size() == size()
        : "the scores do not cover a set of " + size();
    return tree.encodeSet(scores == null ? null : scores.encode());
  }

  /// Converts and saves up to `count` items of an older format, which no client can notice.
  public void convertSome(int count) {
    tree = tree.convertSome(count);
    entry.saveQuietly(Type.ZSET, encode().bytes());
  }

  /// See [Entry#announce].
  public void announce(String event) {
    entry.announce(EventClass.ZSET, event);
  }

  private static Scored decode(byte[] item) {
    return new Scored(Bytes.tail(item, Long.BYTES), decodeScore(Bytes.longAt(item, 0)));
  }

  /// Returns bits whose unsigned order is the order of scores. Negative zero becomes zero.
  private static long encodeScore(double score) {
    long bits = Double.doubleToLongBits(score + 0.0);
    return bits < 0 ? ~bits : bits ^ Long.MIN_VALUE;
  }

  private static double decodeScore(long bits) {
    return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
  }
}

package dev.varve.server.datatype;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/// A list. A missing key reads as empty. Ranges exclude their end. Changes must be followed by
/// [#save].
public final class ListValue {
  private final Entry entry;
  private final PageTree tree;

  public ListValue(Entry entry) {
    this.entry = entry;
    tree = new PageTree(entry.parts(), entry.packed(Type.LIST), false);
  }

  public long size() {
    return tree.size();
  }

  public byte[] get(long index) {
    return tree.get(index);
  }

  public List<byte[]> range(long from, long to, boolean reverse) {
    return tree.range(from, to, reverse, entry.allowance(), item -> item);
  }

  /// Visits a range until the visitor returns false.
  public void visit(long from, long to, boolean reverse, Predicate<byte[]> visitor) {
    tree.visit(from, to, reverse, visitor);
  }

  /// Returns the indexes of up to `count` elements equal to `value`, after skipping `skip` matches
  /// and comparing at most `window` elements from one end.
  public List<Long> find(byte[] value, boolean reverse, long skip, long count, long window) {
    List<Long> found = new ArrayList<>();
    tree.visit(
        0,
        size(),
        reverse,
        new Predicate<>() {
          private long compared;
          private long matches;

          @Override
          public boolean test(byte[] item) {
            if (Arrays.equals(item, value) && matches++ >= skip) {
              entry.allowance().charge(0);
              found.add(reverse ? size() - 1 - compared : compared);
            }
            return ++compared < window && found.size() < count;
          }
        });
    return found;
  }

  public void push(boolean left, byte[] value) {
    insert(left ? 0 : size(), value);
  }

  /// Removes and returns up to `count` elements from one end.
  public List<byte[]> pop(boolean left, long count) {
    long taken = Math.min(count, size());
    long from = left ? 0 : size() - taken;
    List<byte[]> values = range(from, from + taken, !left);
    remove(from, from + taken);
    return values;
  }

  public void insert(long index, byte[] value) {
    tree.insert(index, value);
  }

  public void set(long index, byte[] value) {
    tree.set(index, value);
  }

  public void remove(long from, long to) {
    tree.remove(from, to);
  }

  public void save() {
    entry.saveOrDelete(Type.LIST, size(), tree.root());
  }

  /// Saves, and reports a keyspace event.
  public void save(String event) {
    save();
    announce(event);
  }

  /// See [Entry#announce].
  public void announce(String event) {
    entry.announce(EventClass.LIST, event);
  }
}

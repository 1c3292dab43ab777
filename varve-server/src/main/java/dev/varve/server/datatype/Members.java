package dev.varve.server.datatype;

import java.util.ArrayList;
import java.util.List;

/// A hash, or a set, whose values are empty. A missing key reads as empty. Changes must be followed
/// by [#save].
public final class Members extends MemberMap {
  private final Entry entry;
  private final Type type;

  private Members(Entry entry, Type type) {
    super(entry.parts(), entry.packed(type));
    this.entry = entry;
    this.type = type;
  }

  public static Members hash(Entry entry) {
    return new Members(entry, Type.HASH);
  }

  public static Members set(Entry entry) {
    return new Members(entry, Type.SET);
  }

  /// Adds a member to a set and returns whether it is new.
  public boolean add(byte[] name) {
    return !contains(name) && put(name, Bytes.EMPTY);
  }

  /// Returns all names, all values, or both alternating, charged to the command's allowance.
  public List<byte[]> all(boolean withNames, boolean withValues) {
    List<byte[]> all = new ArrayList<>();
    visit(
        (name, value) -> {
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
    entry.saveOrDelete(type, size(), encode());
  }
}

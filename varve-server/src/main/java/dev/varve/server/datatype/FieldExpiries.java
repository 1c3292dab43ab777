package dev.varve.server.datatype;

/// The expiry times of a hash's fields: a map from name to time, and a tree ordered by time.
final class FieldExpiries {
  private final MemberMap times;
  private final PageTree order;

  FieldExpiries(Parts parts, Packed times, Packed order) {
    this.times = new MemberMap(parts, times);
    this.order = new PageTree(parts, order, true);
  }

  byte[] encodeTimes() {
    assert times.size() == order.size() : times.size() + " times have " + order.size() + " ranks";
    return times.encode().bytes();
  }

  byte[] encodeOrder() {
    return order.root().bytes();
  }

  long size() {
    return order.size();
  }

  /// Returns a field's time, or 0.
  long get(byte[] name) {
    byte[] time = times.get(name);
    return time == null ? 0 : Bytes.longAt(time, 0);
  }

  /// Sets a field's time, or removes it for 0. Returns the previous time, or 0.
  long set(byte[] name, long time) {
    long old = get(name);
    if (old == time) {
      return old;
    }
    if (old != 0) {
      order.remove(Bytes.prefixed(name, old));
    }
    if (time == 0) {
      times.remove(name);
    } else {
      times.put(name, Bytes.ofLongs(time));
      order.add(Bytes.prefixed(name, time));
    }
    return old;
  }

  long countBefore(long time) {
    return order.rank(Bytes.ofLongs(time));
  }

  long timeAt(long rank) {
    return Bytes.longAt(order.get(rank), 0);
  }

  byte[] nameAt(long rank) {
    return Bytes.tail(order.get(rank), Long.BYTES);
  }
}

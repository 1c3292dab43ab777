package dev.varve.server.datatype;

import org.jspecify.annotations.Nullable;

/// A sorted tree whose items start with a unique [StreamId].
record IdTree(PageTree pages) {
  IdTree(Parts parts, byte[] root) {
    this(new PageTree(parts, new Packed(root), true));
  }

  byte[] encode() {
    return pages.root().bytes();
  }

  long size() {
    return pages.size();
  }

  long countBefore(StreamId id) {
    return pages.rank(id.bytes());
  }

  long countThrough(StreamId id) {
    return id.equals(StreamId.MAX) ? size() : countBefore(id.next());
  }

  StreamId idAt(long index) {
    return StreamId.at(pages.get(index), 0);
  }

  private long indexOf(StreamId id) {
    long index = countBefore(id);
    return index < size() && idAt(index).equals(id) ? index : -1;
  }

  byte @Nullable [] get(StreamId id) {
    long index = indexOf(id);
    return index < 0 ? null : pages.get(index);
  }

  boolean remove(StreamId id) {
    long index = indexOf(id);
    if (index >= 0) {
      pages.remove(index, index + 1);
    }
    return index >= 0;
  }

  void clear() {
    pages.remove(0, size());
  }
}

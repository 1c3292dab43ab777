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

  byte @Nullable [] get(StreamId id) {
    return pages.find(id.bytes());
  }

  boolean remove(StreamId id) {
    byte[] item = get(id);
    if (item != null) {
      pages.remove(item);
    }
    return item != null;
  }

  void clear() {
    pages.remove(0, size());
  }
}

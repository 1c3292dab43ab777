package dev.varve.server.redis.dump;

import dev.varve.server.datatype.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/// Collects the elements of a value into pieces.
final class Gatherer<T> {
  private final Pieces pieces;
  private final BiConsumer<Entry, List<T>> saver;
  private List<T> elements = new ArrayList<>();
  private long bytes;

  Gatherer(Pieces pieces, BiConsumer<Entry, List<T>> saver) {
    this.pieces = pieces;
    this.saver = saver;
  }

  void add(T element, long size) {
    elements.add(element);
    bytes += Pieces.ELEMENT_BYTES + 2 * size;
    if (bytes >= Pieces.BYTES) {
      flush();
    }
  }

  void flush() {
    List<T> gathered = elements;
    if (!gathered.isEmpty()) {
      pieces.add(bytes, entry -> saver.accept(entry, gathered));
      elements = new ArrayList<>();
      bytes = 0;
    }
  }
}

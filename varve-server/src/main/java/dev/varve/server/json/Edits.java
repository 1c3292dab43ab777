package dev.varve.server.json;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Changes of one document, which are applied together. A change inside a value that is replaced or
/// removed has no effect, and neither has a second change at the same place.
public final class Edits {
  private enum Action {
    REPLACE,
    REMOVE,
    INSERT
  }

  private record Splice(int from, int to, Action action, byte[] text) {}

  private static final byte[] NOTHING = {};

  private final byte[] text;
  private final LongConsumer charge;
  private final List<Splice> splices = new ArrayList<>();
  private int applied;

  /// @param charge receives the memory needed beyond the size of the document
  public Edits(Node root, LongConsumer charge) {
    text = root.text;
    this.charge = charge;
  }

  public boolean isEmpty() {
    return splices.isEmpty();
  }

  private void add(int from, int to, Action action, byte[] added) {
    charge.accept(0);
    splices.add(new Splice(from, to, action, added));
  }

  public void replace(Node old, Node value) {
    Parser.checkDepth(old.depth + value.height());
    add(old.start, old.end(), Action.REPLACE, value.bytes());
  }

  /// Removes an element or a member.
  public void remove(Node child) {
    add(child.memberStart, child.end(), Action.REMOVE, NOTHING);
  }

  /// Removes the elements from `first` to `last`, inclusive.
  public void remove(Node first, Node last) {
    add(first.start, last.end(), Action.REMOVE, NOTHING);
  }

  /// Inserts the elements of a non-empty array before an element, or at the end for null.
  public void insert(Node array, @Nullable Node before, Node elements) {
    Parser.checkDepth(array.depth + elements.height());
    int at = before == null ? array.end() - 1 : before.start;
    add(at, at, Action.INSERT, inner(elements));
  }

  /// Adds a member that the object does not have.
  void put(Node object, byte[] quotedName, Node value) {
    Parser.checkDepth(object.depth + 1 + value.height());
    byte[] member = new Text(0, charge).add(quotedName).add(':').add(value).bytes();
    add(object.end() - 1, object.end() - 1, Action.INSERT, member);
  }

  public void append(Node string, Node suffix) {
    add(string.end() - 1, string.end() - 1, Action.REPLACE, inner(suffix));
  }

  /// Returns a value's text without its brackets or quotes.
  private byte[] inner(Node value) {
    return new Text(0, charge).add(value.text, value.start + 1, value.end() - 1).bytes();
  }

  /// Applies a patch as RFC 7396 describes.
  public void merge(Node old, Node patch) {
    Text merged = new Text(old.length(), charge);
    merge(old, patch, merged);
    replace(old, Node.root(merged.bytes()));
  }

  private static void merge(@Nullable Node old, Node patch, Text out) {
    if (!patch.is(Node.Kind.OBJECT)) {
      out.add(patch);
      return;
    }
    Map<ByteBuffer, Node> changes = new LinkedHashMap<>();
    for (Node each = patch.first(); each != null; each = each.next()) {
      changes.put(each.quotedName(), each);
    }
    out.add('{');
    Node first = old != null && old.is(Node.Kind.OBJECT) ? old.first() : null;
    for (Node each = first; each != null; each = each.next()) {
      Node change = changes.remove(each.quotedName());
      if (change == null) {
        out.separate().add(each.text, each.memberStart, each.end());
      } else {
        mergeMember(each, change, out);
      }
    }
    changes.values().forEach(change -> mergeMember(null, change, out));
    out.add('}');
  }

  private static void mergeMember(@Nullable Node old, Node change, Text out) {
    if (!change.is(Node.Kind.NULL)) {
      merge(old, change, out.separate().add(change.text, change.memberStart, change.start));
    }
  }

  /// Returns the changed document.
  public Node apply() {
    splices.sort(Comparator.comparingInt(Splice::from).thenComparingInt(Splice::to));
    Text out = new Text(text.length, charge);
    int copied = 0;
    int previous = -1;
    for (Splice splice : splices) {
      if (splice.from < copied || splice.from == previous) {
        continue;
      }
      applied++;
      previous = splice.from;
      out.add(text, copied, splice.from);
      copied = splice.to;
      switch (splice.action) {
        case REPLACE -> out.add(splice.text);
        case INSERT -> {
          boolean atEnd = text[copied] == ']' || text[copied] == '}';
          var _ = atEnd ? out.separate().add(splice.text) : out.add(splice.text).add(',');
        }
        case REMOVE -> {
          if (out.last() == ',') {
            var _ = out.cut(out.size() - 1);
          } else if (text[copied] == ',') {
            copied++;
          }
        }
      }
    }
    return Node.root(out.add(text, copied, text.length).bytes());
  }

  /// Returns how many changes had an effect in [#apply].
  public int applied() {
    return applied;
  }
}

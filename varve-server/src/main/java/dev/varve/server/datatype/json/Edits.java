package dev.varve.server.datatype.json;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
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

  /// The changes of the document or of one item: splices of its text, or else changes of the
  /// container that it is.
  private static final class Changes {
    final byte[] text;
    final List<Splice> splices = new ArrayList<>(1);
    final Map<Integer, Changes> items = new TreeMap<>();
    final NavigableMap<Integer, List<byte[]>> inserted = new TreeMap<>();

    /// The ends of ranges, by their starts.
    final NavigableMap<Integer, Integer> removed = new TreeMap<>();

    Changes(byte[] text) {
      this.text = text;
    }
  }

  private static final byte[] NOTHING = {};
  private static final Comparator<Splice> OUTER_FIRST =
      Comparator.comparingInt(Splice::from)
          .thenComparingInt(splice -> -splice.to)
          .thenComparing(splice -> splice.action != Action.REMOVE);
  private static final int CHANGES_BYTES = 240;

  private final Node root;
  private final LongConsumer charge;
  private final Changes document;
  private boolean empty = true;
  private int applied;

  /// @param charge receives the memory needed beyond the size of the document
  public Edits(Node root, LongConsumer charge) {
    this.root = root;
    document = new Changes(root.text);
    this.charge = charge;
  }

  public boolean isEmpty() {
    return empty;
  }

  /// Returns the changes of the text that holds a value.
  private Changes of(Node node) {
    empty = false;
    Node.Place place = node.place;
    return place == null
        ? document
        : of(place.parent())
            .items
            .computeIfAbsent(
                place.index(),
                _ -> {
                  charge.accept(CHANGES_BYTES);
                  return new Changes(node.text);
                });
  }

  private void add(Node within, int from, int to, Action action, byte[] added) {
    charge.accept(0);
    of(within).splices.add(new Splice(from, to, action, added));
  }

  public void replace(Node old, Node value) {
    Parser.checkDepth(old.depth + value.height());
    add(old, old.start, old.end(), Action.REPLACE, value.bytes());
  }

  /// Removes an element or a member.
  public void remove(Node child) {
    remove(child, child);
  }

  /// Removes the elements from `first` to `last`, inclusive.
  public void remove(Node first, Node last) {
    if (first.itemPlace() instanceof Node.Place(Node parent, int from)) {
      charge.accept(0);
      of(parent).removed.putIfAbsent(from, indexOf(last) + 1);
    } else {
      add(first, first.memberStart, last.end(), Action.REMOVE, NOTHING);
    }
  }

  private static int indexOf(Node item) {
    return Objects.requireNonNull(item.itemPlace()).index();
  }

  /// Inserts the elements of a non-empty array before an element, or at the end for null.
  public void insert(Node array, @Nullable Node before, Node elements) {
    Parser.checkDepth(array.depth + elements.height());
    if (array.container() != null) {
      List<byte[]> items = new ArrayList<>();
      for (Node each = elements.first(); each != null; each = each.next()) {
        charge.accept(each.length());
        items.add(each.itemText());
      }
      of(array).inserted.putIfAbsent(before == null ? array.size() : indexOf(before), items);
      return;
    }
    int at = before == null ? array.end() - 1 : before.start;
    add(array, at, at, Action.INSERT, inner(elements));
  }

  /// Adds a member that the object does not have.
  void put(Node object, byte[] quotedName, Node value) {
    Parser.checkDepth(object.depth + 1 + value.height());
    byte[] member = new Text(0, charge).add(quotedName).add(':').add(value).bytes();
    if (object.container() != null) {
      of(object).inserted.computeIfAbsent(object.size(), _ -> new ArrayList<>()).add(member);
    } else {
      add(object, object.end() - 1, object.end() - 1, Action.INSERT, member);
    }
  }

  public void append(Node string, Node suffix) {
    add(string, string.end() - 1, string.end() - 1, Action.REPLACE, inner(suffix));
  }

  /// Returns a value's text without its brackets or quotes.
  private byte[] inner(Node value) {
    return new Text(0, charge).add(value.text, value.start + 1, value.end() - 1).bytes();
  }

  /// Applies a patch as RFC 7396 describes.
  public void merge(List<Node> targets, Node patch) {
    for (Node old : targets) {
      // Of several targets, one may lie inside another, which must then replace it.
      if (targets.size() == 1
          && old.container() != null
          && old.is(Node.Kind.OBJECT)
          && patch.is(Node.Kind.OBJECT)) {
        mergeMembers(old, patch);
      } else {
        replace(old, merged(old, patch));
      }
    }
  }

  private void mergeMembers(Node object, Node patch) {
    empty = false;
    for (Node change = patch.first(); change != null; change = change.next()) {
      byte[] name = Arrays.copyOfRange(change.text, change.memberStart, change.start - 1);
      Node old = object.member(name);
      if (old != null && change.is(Node.Kind.NULL)) {
        remove(old);
      } else if (old != null) {
        charge.accept(old.text.length);
        merge(List.of(old), change);
      } else if (!change.is(Node.Kind.NULL)) {
        put(object, name, merged(null, change));
      }
    }
  }

  private Node merged(@Nullable Node old, Node patch) {
    Node base =
        old != null && old.is(Node.Kind.OBJECT) && patch.is(Node.Kind.OBJECT) ? old.loaded() : null;
    Text out = new Text(base == null ? 0 : base.length(), charge);
    merge(base, patch, out);
    return Node.root(out.bytes());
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

  /// Returns the changed document. A container is changed in place.
  public Node apply() {
    Container stored = root.container();
    if (stored == null || !document.splices.isEmpty()) {
      return Node.root(splice(document.text, document.splices));
    }
    apply(document, stored);
    return root;
  }

  /// Items keep their positions until all of them are changed. Only a merge both inserts and
  /// removes, and it inserts at the end.
  private void apply(Changes changes, Container stored) {
    changes.items.forEach((index, item) -> {
      Map.Entry<Integer, Integer> removal = changes.removed.floorEntry(index);
      if (removal != null && index < removal.getValue()) {
        return;
      }
      if (item.splices.isEmpty()) {
        stored.change(index, inner -> apply(item, inner));
      } else {
        stored.set(index, splice(item.text, item.splices));
      }
    });
    changes
        .inserted
        .reversed()
        .forEach((index, items) -> {
          for (int i = 0; i < items.size(); i++) {
            stored.insert(index + i, items.get(i));
          }
        });
    changes.removed.reversed().forEach(stored::remove);
    applied += changes.inserted.size() + changes.removed.size();
  }

  private byte[] splice(byte[] text, List<Splice> splices) {
    splices.sort(OUTER_FIRST);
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
    return out.add(text, copied, text.length).bytes();
  }

  /// Returns how many changes had an effect in [#apply].
  public int applied() {
    return applied;
  }
}

package dev.varve.server.datatype;

import dev.varve.server.datatype.json.ContainerText;
import dev.varve.server.datatype.json.Node;
import dev.varve.server.reply.CommandException;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// A JSON document. A long array or object is a [JsonTree], and a long string is in [Blocks].
public final class JsonValue {
  private final Entry entry;
  private @Nullable Node root;

  /// @throws CommandException if the key has another type
  public JsonValue(Entry entry) {
    entry.holds(Type.JSON);
    this.entry = entry;
  }

  public boolean exists() {
    return entry.exists();
  }

  static boolean isTree(Entry entry) {
    return JsonTree.isBody(entry.record()[entry.bodyOffset()]);
  }

  /// Returns the length of the text of an existing document.
  public int length() {
    if (isTree(entry)) {
      return root().length();
    }
    return entry.isInline()
        ? entry.record().length - entry.bodyOffset()
        : Blocks.of(entry).length();
  }

  /// Opens an existing document, and charges what that reads to the command's allowance.
  public Node root() {
    if (root == null && isTree(entry)) {
      root = Node.root(new JsonTree(entry, entry.packed(Type.JSON)));
    } else if (root == null) {
      entry.allowance().chargeLoaded(length());
      root = Node.root(read(0, length()));
    }
    return root;
  }

  /// Returns a reader of an existing document's text, which takes the position and the length of
  /// consecutive parts.
  public BiFunction<Integer, Integer, byte[]> reader() {
    if (!isTree(entry)) {
      return this::read;
    }
    ContainerText text = new ContainerText(Objects.requireNonNull(root().container()));
    return (_, count) -> text.read(count);
  }

  private byte[] read(int from, int count) {
    if (entry.isInline()) {
      int start = entry.bodyOffset() + from;
      return Arrays.copyOfRange(entry.record(), start, start + count);
    }
    return Blocks.of(entry).read(entry.parts(), from, count);
  }

  /// Replaces the document, or saves its changed [#root], and keeps its expiry.
  public void set(Node document) {
    root = null;
    if (document.container() instanceof JsonTree changed) {
      entry.save(Type.JSON, changed.encode());
      return;
    }
    entry.dropParts();
    if (JsonTree.suits(entry, document)) {
      entry.save(Type.JSON, JsonTree.create(entry, document).encode());
    } else {
      byte[] text = document.bytes();
      entry.save(
          Type.JSON,
          Blocks.suit(entry.storage(), text.length) ? Blocks.write(entry, text, 0, false) : text);
    }
  }

  public void delete() {
    entry.delete();
    root = null;
  }

  /// See [Entry#announce].
  public void announce(String event) {
    entry.announce(EventClass.MODULE, event);
  }
}

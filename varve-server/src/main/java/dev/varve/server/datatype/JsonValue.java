package dev.varve.server.datatype;

import dev.varve.server.json.Node;
import dev.varve.server.reply.CommandException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A JSON document. A long one is stored in [Blocks], of which a change writes those that differ.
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

  /// Returns the length of the text of an existing document.
  public int length() {
    return entry.isInline()
        ? entry.record().length - entry.bodyOffset()
        : Blocks.of(entry).length();
  }

  /// Reads an existing document, and charges it to the command's allowance.
  public Node root() {
    if (root == null) {
      entry.allowance().chargeLoaded(length());
      root = Node.root(read(0, length()));
    }
    return root;
  }

  /// Returns a part of the text of an existing document.
  public byte[] read(int from, int count) {
    if (entry.isInline()) {
      int start = entry.bodyOffset() + from;
      return Arrays.copyOfRange(entry.record(), start, start + count);
    }
    return Blocks.of(entry).read(entry.parts(), from, count);
  }

  /// Replaces the document and keeps its expiry.
  public void set(Node document) {
    if (!entry.storage().mayUseLatest()) {
      throw CommandException.error(
          "JSON keys cannot be created until every node of the cluster is upgraded beyond Varve"
              + " 0.2.0");
    }
    entry.storage().upgradeToLatest();
    byte[] text = document.bytes();
    if (Blocks.suit(entry.storage(), text.length)) {
      int reused = entry.isInline() ? 0 : Blocks.count(length());
      entry.save(Type.JSON, Blocks.write(entry, text, reused, root == null ? null : root.bytes()));
    } else {
      entry.dropParts();
      entry.save(Type.JSON, text);
    }
    root = Node.root(text);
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

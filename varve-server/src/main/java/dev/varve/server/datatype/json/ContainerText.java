package dev.varve.server.datatype.json;

import java.util.ArrayDeque;
import java.util.Deque;

/// Reads the text of a [Container] from its start, one item at a time.
public final class ContainerText {
  private static final byte[] COMMA = {','};

  /// A container whose opening bracket has been read.
  private static final class Open {
    final Container container;
    int next;
    boolean needsComma;

    Open(Container container) {
      this.container = container;
    }
  }

  private final Deque<Open> open = new ArrayDeque<>();

  /// The text that follows lies from `at` to `end`.
  private byte[] text;

  private int at;
  private int end = 1;

  public ContainerText(Container root) {
    text = Node.brackets(root);
    open.push(new Open(root));
  }

  /// Returns the next bytes, which must exist.
  public byte[] read(int count) {
    byte[] bytes = new byte[count];
    for (int done = 0; done < count; ) {
      if (at == end) {
        advance();
      }
      int part = Math.min(count - done, end - at);
      System.arraycopy(text, at, bytes, done, part);
      at += part;
      done += part;
    }
    return bytes;
  }

  private void advance() {
    Open current = open.element();
    if (current.next == current.container.size()) {
      show(Node.brackets(open.pop().container), 1, 2);
    } else if (current.needsComma) {
      current.needsComma = false;
      show(COMMA, 0, 1);
    } else {
      Container.Item item = current.container.get(current.next++);
      current.needsComma = true;
      show(item.text(), 0, item.text().length - (item.value() == null ? 0 : 1));
      if (item.value() != null) {
        open.push(new Open(item.value()));
      }
    }
  }

  private void show(byte[] next, int from, int to) {
    text = next;
    at = from;
    end = to;
  }
}

package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Joins the messages that rosbridge has split. Their parts may interleave and come in any order.
final class Fragments {
  private static final int OPEN_MAX = 64;
  private static final int PARTS_MAX = 1 << 16;
  private static final int TICKS_MAX = 30;

  private static final class Split {
    final int total;
    final BitSet seen = new BitSet();
    final TreeMap<Integer, byte[]> parts = new TreeMap<>();
    long bytes;
    int idleTicks;

    /// Whether it has been counted as dropped, so that its other parts are ignored.
    boolean dropped;

    Split(int total) {
      this.total = total;
    }
  }

  private final Inbox inbox;
  private final int bytesMax;
  private final Tally tally;
  private final LinkedHashMap<String, Split> open = new LinkedHashMap<>();

  Fragments(Inbox inbox, Tally tally) {
    this.inbox = inbox;
    bytesMax = inbox.messageBytesMax;
    this.tally = tally;
  }

  /// Returns the message that a part completes, or null.
  @Nullable Frame add(String id, int number, int total, String data) {
    if (number < 0 || number >= total || total > PARTS_MAX) {
      tally.refused("the bridge sent a fragment with an invalid number");
      return null;
    }
    Split earlier = open.get(id);
    if (earlier != null && (earlier.total != total || earlier.seen.get(number))) {
      open.remove(id);
      abandon(earlier);
    } else if (earlier == null && open.size() == OPEN_MAX) {
      abandon(open.pollFirstEntry().getValue());
    }
    Split split = open.computeIfAbsent(id, _ -> new Split(total));
    split.seen.set(number);
    split.idleTicks = 0;
    if (!split.dropped) {
      byte[] part = data.getBytes(UTF_8);
      split.parts.put(number, part);
      split.bytes += part.length + 64L;
      if (open.values().stream().mapToLong(each -> each.bytes).sum() > bytesMax) {
        drop(split, "fragments exceed the limit of " + bytesMax + " bytes");
      }
    }
    if (split.seen.nextClearBit(0) < total) {
      return null;
    }
    open.remove(id);
    Frame whole = inbox.newFrame();
    try {
      for (byte[] part : split.parts.values()) {
        whole.add(ByteBuffer.wrap(part));
      }
    } catch (IOException e) {
      whole.close();
      drop(split, String.valueOf(e.getMessage()));
    }
    return split.dropped ? null : whole;
  }

  private void abandon(Split split) {
    drop(split, "the bridge sent only some fragments of a message");
  }

  private void drop(Split split, String reason) {
    if (!split.dropped) {
      tally.refused(reason);
    }
    split.dropped = true;
    split.parts.clear();
    split.bytes = 0;
  }

  /// Gives up the messages whose parts have stopped coming.
  void tick() {
    for (Iterator<Split> each = open.values().iterator(); each.hasNext(); ) {
      Split split = each.next();
      if (++split.idleTicks > TICKS_MAX) {
        abandon(split);
        each.remove();
      }
    }
  }

  void close() {
    open.values().forEach(this::abandon);
    open.clear();
  }
}

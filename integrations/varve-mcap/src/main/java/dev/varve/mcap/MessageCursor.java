package dev.varve.mcap;

import static java.util.Objects.requireNonNull;

import dev.varve.mcap.MessageTable.Message;
import dev.varve.sql.ingest.Channel;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.time.SeriesTimes;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads one device's messages of one table in order. It reads a page when that is due, and keeps
/// no query open, so that hundreds of topics can be merged in little memory.
final class MessageCursor {
  private static final int MESSAGE_BYTES = 128;

  /// Each publisher of static transforms has its own latest message, and they cannot be told apart.
  private static final int TRANSFORMS_MAX = 256;

  final MessageTable table;
  final @Nullable String device;

  private final Iterator<Clip.Window> windows;
  private final long pageBytes;
  private final Deque<Message> page = new ArrayDeque<>();
  private Clip.@Nullable Window window;
  private boolean latchedDue;

  /// The first time after the window before.
  private long gapStart = Long.MIN_VALUE;

  /// The tick of the next unread row in the window, and the number of rows before it with that
  /// tick.
  private @Nullable Long tick;

  private long skipped;

  MessageCursor(
      MessageTable table, @Nullable String device, List<Clip.Window> windows, long pageBytes) {
    this.table = table;
    this.device = device;
    this.windows = windows.iterator();
    this.pageBytes = pageBytes;
  }

  /// Returns a message that is not after the next one, or null at the end.
  @Nullable Message bound() {
    while (page.isEmpty() && tick == null && !latchedDue) {
      if (!windows.hasNext()) {
        return null;
      }
      gapStart = window == null ? gapStart : window.last() + 1;
      Clip.Window next = windows.next();
      window = next;
      latchedDue = next.first() > gapStart;
      tick = table.firstTick(device, table.tick(next.first()), table.tick(next.last()));
      skipped = 0;
    }
    if (!page.isEmpty()) {
      return page.getFirst();
    }
    long time = latchedDue ? requireNonNull(window).first() : table.nanos(requireNonNull(tick));
    return new Message(0, time, Long.MIN_VALUE, Long.MIN_VALUE, 0, 0, 0, null, null);
  }

  /// Returns the message of the last [#bound], or null if it had to read and the bound may have
  /// risen.
  @Nullable Message take() {
    if (!page.isEmpty()) {
      return page.removeFirst();
    }
    Clip.Window range = requireNonNull(window);
    if (latchedDue) {
      latchedDue = false;
      table.channels.forEach(
          (id, channel) -> {
            if (channel.isLatched()) {
              readLatched(range, id, channel);
            }
          });
    } else {
      readPage(range, requireNonNull(tick));
    }
    return null;
  }

  private void readLatched(Clip.Window range, long id, Channel channel) {
    int wanted = channel.schemaName().endsWith("/TFMessage") ? TRANSFORMS_MAX : 1;
    Set<ByteBuffer> seen = new HashSet<>();
    try (SqlResult rows =
        table.latest(
            device, table.tick(gapStart), table.tick(range.first() - 1), id, wanted + 1L)) {
      for (@Nullable Object[] row; seen.size() < wanted && (row = rows.next()) != null; ) {
        Message message = table.message(row);
        if (message.time() >= gapStart
            && message.time() < range.first()
            && message.data() != null
            && seen.add(ByteBuffer.wrap(message.data()))) {
          page.addFirst(message.at(range.first()));
        }
      }
    }
  }

  /// A page ends between two ticks if it can, because the rows of one tick are sorted here.
  private void readPage(Clip.Window range, long from) {
    List<Message> messages = new ArrayList<>();
    long bytes = 0;
    long current = from;
    tick = null;
    try (SqlResult rows = table.rows(device, from, table.tick(range.last()), skipped)) {
      for (@Nullable Object[] row; (row = rows.next()) != null; skipped++) {
        long next = SeriesTimes.ticks(requireNonNull(row[0]));
        skipped = next == current ? skipped : 0;
        if (bytes >= (next == current ? 4 : 1) * pageBytes) {
          tick = next;
          break;
        }
        current = next;
        Message message = table.message(row);
        if (message.time() >= range.first() && message.time() <= range.last()) {
          messages.add(message);
          bytes += MESSAGE_BYTES + (message.data() == null ? 0L : message.data().length);
        }
      }
    }
    messages.sort(Message.ORDER);
    page.addAll(messages);
  }
}

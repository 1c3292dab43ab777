package dev.varve.sync.device;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.function.PinAccess.Range;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.OutboxRows;
import dev.varve.sql.storage.outbox.RowIdentity;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.RangeSums;
import dev.varve.sync.protocol.RowDigest;
import dev.varve.sync.protocol.Shape;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Compares a device's table with its rows on the base. Ranges whose checksums differ are split
/// until they are small, and their rows are then compared by their hashes.
public final class Comparison {
  private static final int LEAF_ROWS = 64;
  private static final int PARTS_MAX = 256;
  private static final int LISTED_ROWS = 32_768;

  /// What is done about differences.
  public enum Mode {
    CHECK,
    REPAIR,
    /// Only removes the rows of an earlier generation, because all present ones will be sent.
    SWEEP
  }

  private record Own(byte[] key, RowDigest.Print print) {}

  private final Link link;
  private final Outbox.Source source;
  private final Shape shape;
  private final Messages.Welcome welcome;
  private final OutboxRows rows;
  private final Mode mode;
  private final Consumer<List<byte[]>> resend;
  private final RowDigest digest;
  private final boolean series;

  /// Rows of a time series that only the base has are history up to this time.
  private long history;

  private long count;
  private long missing;
  private long changed;
  private long extra;

  /// @param resend takes the keys of rows that a repair has to send again
  Comparison(
      Link link, Greeting greeting, OutboxRows rows, Mode mode, Consumer<List<byte[]>> resend) {
    this.link = link;
    this.rows = rows;
    this.mode = mode;
    this.resend = resend;
    source = greeting.source();
    shape = greeting.shape();
    welcome = greeting.welcome();
    series = shape.identity() == RowIdentity.SERIES;
    if (welcome.types().size() != shape.fields().size()) {
      throw Bytes.invalid("the base has answered for other columns");
    }
    digest =
        new RowDigest(
            shape,
            source.table().columns().stream().map(Column::type).toList(),
            welcome.types().stream()
                .map(type -> Shape.type(rows.schema(), new Shape.Field("", type)))
                .toList());
  }

  Differences run(String name) throws SQLException {
    OutboxRows.Extent extent = rows.extent();
    history = Math.max(welcome.history(), extent.evictedThrough());
    if (mode == Mode.SWEEP) {
      history = Math.max(history, source.generation().keptThrough());
    }
    long first = series ? Math.min(extent.oldest(), history) : Long.MIN_VALUE;
    List<Range> level = List.of(new Range(first, Long.MAX_VALUE));
    for (boolean whole = true; !level.isEmpty(); whole = false) {
      List<Range> next = new ArrayList<>();
      for (int i = 0; i < level.size(); i += RangeSums.RANGES_MAX) {
        int end = Math.min(level.size(), i + RangeSums.RANGES_MAX);
        long compared = compareSums(level.subList(i, end), next);
        count += whole ? compared : 0;
      }
      level = next;
    }
    return new Differences(name, count, missing, changed, extra);
  }

  /// Adds the parts of large ranges that differ to `next`, and returns the device's row count.
  private long compareSums(List<Range> ranges, List<Range> next) throws SQLException {
    RangeSums own = new RangeSums(ranges);
    rows.forEach(ranges, (_, row) -> own.add(digest.print(row)));
    List<RangeSums.Sum> sums = own.sums();
    Bytes.In reply = ask(Messages.SUMS, request(ranges));
    List<Range> leaves = new ArrayList<>();
    long listed = 0;
    for (RangeSums.Sum here : sums) {
      RangeSums.Sum there = RangeSums.Sum.read(reply);
      if (!needsLook(here, there)) {
        continue;
      }
      Range used =
          new Range(
              Math.min(here.least(), there.least()), Math.max(here.greatest(), there.greatest()));
      long size = Math.max(here.count(), there.count());
      if (size > LEAF_ROWS && used.from() != used.to()) {
        split(used, (int) Math.min(PARTS_MAX, 2 + 2 * size / LEAF_ROWS), next);
        continue;
      }
      leaves.add(used);
      listed += size;
      if (listed >= LISTED_ROWS) {
        compareRows(leaves);
        leaves.clear();
        listed = 0;
      }
    }
    if (!leaves.isEmpty()) {
      compareRows(leaves);
    }
    return sums.stream().mapToLong(RangeSums.Sum::count).sum();
  }

  private boolean needsLook(RangeSums.Sum here, RangeSums.Sum there) {
    return !here.equals(there)
        && !(here.count() == 0 && isHistory(there.greatest()))
        && !(there.count() == 0 && mode == Mode.SWEEP);
  }

  private boolean isHistory(long place) {
    return series && place <= history;
  }

  private static void split(Range range, int parts, List<Range> into) {
    long step = Long.divideUnsigned(range.to() - range.from(), parts);
    long from = range.from();
    for (; Long.compareUnsigned(range.to() - from, step) > 0; from += step + 1) {
      into.add(new Range(from, from + step));
    }
    into.add(new Range(from, range.to()));
  }

  private void compareRows(List<Range> ranges) throws SQLException {
    Map<Long, Own> own = new HashMap<>();
    Set<Long> places = new HashSet<>();
    rows.forEach(
        ranges,
        (key, row) -> {
          RowDigest.Print print = digest.print(row);
          if (RangeSums.find(ranges, print.place()) >= 0) {
            own.put(print.id(), new Own(key, print));
            places.add(print.place());
          }
        });
    if (series) {
      // Retention may have removed more rows by now.
      history = Math.max(history, rows.extent().evictedThrough());
    }
    Bytes.In reply = ask(Messages.LIST, request(ranges));
    List<byte[]> again = new ArrayList<>();
    List<Long> surplus = new ArrayList<>();
    for (int left = reply.count(Integer.MAX_VALUE); left > 0; left--) {
      RowDigest.Print there = new RowDigest.Print(reply.number(), reply.number(), reply.number());
      Own here = own.remove(there.id());
      if (here != null && !here.print.equals(there)) {
        changed++;
        again.add(here.key);
      } else if (here == null
          && (!isHistory(there.place())
              || (mode == Mode.SWEEP && places.contains(there.place())))) {
        surplus.add(there.id());
      }
    }
    missing += own.size();
    extra += surplus.size();
    own.values().forEach(row -> again.add(row.key));
    if (mode != Mode.CHECK) {
      remove(ranges, surplus);
    }
    if (mode == Mode.REPAIR && !again.isEmpty()) {
      resend.accept(again);
    }
  }

  private void remove(List<Range> ranges, List<Long> ids) throws SQLException {
    for (int i = 0; i < ids.size(); i += Messages.ROWS_MAX) {
      Bytes.Out body = request(ranges);
      body.list(ids.subList(i, Math.min(ids.size(), i + Messages.ROWS_MAX)), body::number);
      var _ = ask(Messages.REMOVE, body);
    }
  }

  private Bytes.Out request(List<Range> ranges) {
    return RangeSums.write(Messages.request(shape, welcome.session()), ranges);
  }

  private Bytes.In ask(int kind, Bytes.Out body) throws SQLException {
    return Messages.openReply(link.call(Messages.seal(kind, body)));
  }
}

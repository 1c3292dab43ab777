package dev.varve.sync.device;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.session.Session;
import dev.varve.sync.protocol.Address;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Layout;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.RowFormat;
import dev.varve.sync.tables.ChangeStamps;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Carries a device's requests for one published table, and knows the table's latest layout.
final class Subscription {
  /// The size of all replies.
  final AtomicLong bytes = new AtomicLong();

  private final Session session;
  private final Address address;
  private @Nullable RowFormat format;

  Subscription(Session session, Address address) {
    this.session = session;
    this.address = address;
  }

  /// Returns the format after a successful [#stamp].
  RowFormat format() {
    return requireNonNull(format);
  }

  /// Starts the body of a request.
  Bytes.Out request() {
    return address.write(new Bytes.Out()).number(format == null ? 0 : format.layout.id());
  }

  /// Learns the layout, and returns the [stamp][ChangeStamps] of the device's rows on the base.
  long stamp(Link link) throws SQLException {
    long[] stamp = {ChangeStamps.UNKNOWN};
    if (!call(link, Messages.STAMP, request(), in -> stamp[0] = in.number())) {
      var _ = call(link, Messages.STAMP, request(), in -> stamp[0] = in.number());
    }
    return stamp[0];
  }

  /// Passes the reply to a reader, or returns false if the base has sent a new layout instead.
  boolean call(Link link, int kind, Bytes.Out request, Consumer<Bytes.In> reader)
      throws SQLException {
    long[] held = {0};
    try {
      Bytes.In in =
          Messages.open(
                  exchange(link, kind, request),
                  length -> {
                    // The body is held once as it is, and once decoded.
                    session.hold(2 * length);
                    held[0] = 2 * length;
                  })
              .body();
      if (in.count(1) == 1) {
        format = new RowFormat(Layout.read(in), session.schema());
        return false;
      }
      reader.accept(in);
      return true;
    } finally {
      session.hold(-held[0]);
    }
  }

  void report(Link link, Duration lag, long rejected) throws SQLException {
    long millis = Math.clamp(lag.toMillis(), 0, Messages.COUNT_MAX);
    var _ = exchange(link, Messages.REPORT, request().number(millis).number(rejected));
  }

  private byte[] exchange(Link link, int kind, Bytes.Out request) throws SQLException {
    byte[] reply = link.call(Messages.seal(kind, request));
    bytes.addAndGet(reply.length);
    return reply;
  }
}

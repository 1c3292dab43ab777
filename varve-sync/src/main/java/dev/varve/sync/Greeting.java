package dev.varve.sync;

import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.SyncGeneration;
import java.sql.SQLException;

/// What a device has told its base of a table, and the reply.
record Greeting(Outbox.Source source, Shape shape, Messages.Welcome welcome) {
  static Greeting exchange(
      Link link,
      String device,
      Outbox.Source source,
      Outbox.Writer writer,
      SyncGeneration generation)
      throws SQLException {
    Shape shape = Shape.of(device, source.schema(), source.table());
    Messages.Claim claim = new Messages.Claim(source.origin(), generation);
    byte[] reply;
    try {
      reply = link.call(Messages.hello(shape, source.table(), claim, writer));
    } catch (SQLException e) {
      if (!String.valueOf(e.getMessage()).contains("expected sync protocol")) {
        throw e;
      }
      // The base has an earlier release.
      reply = link.call(Messages.hello(shape, source.table(), claim, null));
    }
    return new Greeting(source, shape, Messages.Welcome.decode(reply));
  }
}

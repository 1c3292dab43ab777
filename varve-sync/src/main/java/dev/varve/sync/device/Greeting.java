package dev.varve.sync.device;

import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.SyncGeneration;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.Shape;
import java.sql.SQLException;

/// What a device has told its base of a table, and the reply.
record Greeting(Outbox.Source source, Shape shape, Messages.Welcome welcome) {
  static Greeting exchange(
      Link link,
      Parts parts,
      String device,
      Outbox.Source source,
      Outbox.Writer writer,
      SyncGeneration generation)
      throws SQLException {
    Shape shape = Shape.of(device, source.schema(), source.table());
    Messages.Claim claim = new Messages.Claim(source.origin(), generation);
    Bytes.Out body = Messages.greeting(shape, source.table(), claim, writer);
    Messages.Welcome welcome =
        Messages.Welcome.decode(parts.call(link, shape, Messages.HELLO, body));
    return new Greeting(source, shape.withNames(welcome.names()), welcome);
  }
}

package dev.varve.sync;

import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.SyncGeneration;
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
    for (int version = Messages.WITH_FIELDS; ; version--) {
      try {
        if (version < Messages.WITH_FIELDS) {
          return new Greeting(
              source,
              shape,
              Messages.Welcome.decode(
                  link.call(
                      Messages.hello(
                          shape,
                          source.table(),
                          claim,
                          version == Messages.WITH_WRITER ? writer : null))));
        }
        Bytes.Out body =
            Messages.writeWriter(Messages.greeting(shape, source.table(), claim), writer);
        ColumnMerge.write(body, source.table());
        Messages.Welcome welcome =
            Messages.Welcome.decode(parts.call(link, shape, version, Messages.HELLO, body));
        return new Greeting(source, shape.withNames(welcome.names()), welcome);
      } catch (SQLException e) {
        if (!Messages.isTooNew(e) || version == Messages.VERSION) {
          throw e;
        }
      }
    }
  }

  /// Returns whether the base takes messages in parts, and sets rows aside that are too large.
  boolean takesParts() {
    return !welcome.names().isEmpty();
  }
}

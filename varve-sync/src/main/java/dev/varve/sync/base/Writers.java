package dev.varve.sync.base;

import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.outbox.Outbox.Writer;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.Shape;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Notices that two stores sync a table under one device name.
///
/// A store that does not continue from the base's position may be a restored or replaced device, so
/// it is admitted, and *displaces* the last one. If that returns, both are running. The earlier one
/// then goes on, and the other is *barred*.
final class Writers {
  /// The most stores of either kind that the base remembers.
  private static final int KEPT = 32;

  private final Shape shape;
  private final DevicePosition row;
  private final List<Writer> displaced = new ArrayList<>();
  private final List<Writer> barred = new ArrayList<>();

  Writers(StatementContext context, Shape shape) {
    this.shape = shape;
    row = new DevicePosition(context, shape, "writers_v1");
    if (row.exists()) {
      Bytes.In in = new Bytes.In(ByteBuffer.wrap(row.bytes("stores")));
      displaced.addAll(in.list(KEPT, () -> Messages.readWriter(in)));
      barred.addAll(in.list(KEPT, () -> Messages.readWriter(in)));
    }
  }

  /// Throws if a store is barred. Returns whether it must send all rows again, because another
  /// store has changed them or the base has lost some.
  boolean admit(Writer caller, DevicePosition position) {
    if (barred.stream().anyMatch(each -> sharesSession(caller, each))) {
      throw new SqlException(
          SqlState.DUPLICATE_OBJECT,
          "another store also syncs %s as the device %s; give this one its own name. If it replaces the other, run on the base: DELETE FROM varve_sync.writers_v1 WHERE device = %s"
              .formatted(
                  shape.name(), Names.quote(shape.device()), Registry.quoted(shape.device())));
    }
    Writer last =
        new Writer(
            row.get("history"),
            position.get("session"),
            position.get("batches"),
            position.get("token"));
    boolean resends = caller.batches() > last.batches();
    if (row.exists() && position.exists() && !continues(caller, last)) {
      Writer before =
          displaced.stream().filter(each -> continues(caller, each)).findFirst().orElse(null);
      if (before == null) {
        add(displaced, last);
      } else {
        List<Writer> since = displaced.subList(displaced.indexOf(before), displaced.size());
        since.stream().skip(1).forEach(each -> add(barred, each));
        add(barred, last);
        since.clear();
        resends |= before.batches() != last.batches();
      }
    }
    Bytes.Out out = new Bytes.Out();
    out.list(displaced, each -> Messages.writeWriter(out, each))
        .list(barred, each -> Messages.writeWriter(out, each));
    row.set("history", caller.history());
    row.set("stores", out.toByteArray());
    row.save();
    return resends;
  }

  private static void add(List<Writer> list, Writer writer) {
    if (list.size() == KEPT) {
      list.removeFirst();
    }
    list.add(writer);
  }

  private static boolean sharesSession(Writer caller, Writer known) {
    return caller.history() == known.history() && caller.session() == known.session();
  }

  private static boolean continues(Writer caller, Writer known) {
    boolean arrived = caller.token() != 0 && caller.token() == known.token();
    return sharesSession(caller, known) && caller.batches() + (arrived ? 1 : 0) >= known.batches();
  }
}

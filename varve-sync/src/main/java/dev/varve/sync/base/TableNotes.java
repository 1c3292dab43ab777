package dev.varve.sync.base;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.SeriesTimes;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.Shape;
import dev.varve.sync.protocol.SqlNames;
import dev.varve.sync.protocol.TableNote;
import dev.varve.sync.tables.Statements;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// Handles the message of a device about its idle tables, errors and pins on the base.
final class TableNotes {
  static final String TABLE = "notes_v1";

  private record Idle(String table, long session, long lagMillis) {}

  private TableNotes() {}

  static byte[] receive(Statements statements, Bytes.In in) {
    String device = in.text();
    Shape.requireDeviceName(device);
    Registry registry = new Registry(statements);
    Predicate<String> granted = registry.tablesOf(device);
    List<Idle> idle =
        in.list(
            TableNote.TABLES_MAX,
            () -> new Idle(in.text(), in.number(), in.upTo(Messages.COUNT_MAX)));
    Map<String, TableNote> notes = new TreeMap<>();
    List<String> mended = new ArrayList<>();
    for (int left = in.count(TableNote.TABLES_MAX); left > 0; left--) {
      String table = in.text();
      TableNote note = TableNote.read(in);
      statements.caller().charge(64L * note.pins().size());
      // The tables that the base does not know share one row, so a device cannot add rows without
      // end.
      boolean known = granted.test(table) && exists(statements, table);
      if (known) {
        notes.put(table, note);
      }
      if (!known && !note.error().isEmpty()) {
        notes.put("", new TableNote(table + ": " + note.error(), List.of()));
      } else {
        mended.add(table);
      }
    }
    in.requireEnd();
    registry.install();
    return statements.runAs(
        null,
        context -> {
          Bytes.Out reply = Messages.reply();
          Set<String> seen = new HashSet<>();
          idle.forEach(each ->
              reply.number(
                  seen.add(each.table) && granted.test(each.table) && touch(context, device, each)
                      ? 1
                      : 0));
          notes.forEach((table, note) -> store(context, device, table, note));
          DevicePosition shared = new DevicePosition(context, device, "", TABLE);
          if (!notes.containsKey("")
              && shared.exists()
              && mended.stream().anyMatch(table -> shared.text("error").startsWith(table + ": "))) {
            shared.delete();
          }
          return reply.toByteArray();
        });
  }

  private static boolean exists(Statements statements, String table) {
    Name name = Name.parse(table);
    String schema = Objects.requireNonNullElse(name.schema(), "public");
    return Shape.name(schema, name.text()).equals(table)
        && SqlNames.find(statements.schema(), schema, name.text()) != null;
  }

  /// Returns false if the table must report by itself, to learn that its session has ended.
  private static boolean touch(StatementContext context, String device, Idle idle) {
    DevicePosition position = new DevicePosition(context, device, idle.table, "positions_v1");
    Table table = context.schema().findTable((int) position.get("table_id"));
    if (!position.exists()
        || position.get("session") != idle.session
        || table == null
        || !Shape.name(context.schema().schemaName(table), table.name()).equals(idle.table)) {
      return false;
    }
    position.set("complete_at", context.now().minusMillis(idle.lagMillis));
    position.save();
    return true;
  }

  private static void store(StatementContext context, String device, String table, TableNote note) {
    DevicePosition row = new DevicePosition(context, device, table, TABLE);
    if (note.equals(TableNote.NONE)) {
      row.delete();
      return;
    }
    row.set("error", note.error());
    row.set("first_times", times(note, PinAccess.Range::from));
    row.set("last_times", times(note, PinAccess.Range::to));
    row.save();
  }

  private static ArrayValue times(TableNote note, ToLongFunction<PinAccess.Range> end) {
    return ArrayValue.of(
        SqlType.TIMESTAMPTZ,
        note.pins().stream()
            .map(pin ->
                SeriesTimes.value(
                    Math.clamp(end.applyAsLong(pin), Long.MIN_VALUE / 1000, Long.MAX_VALUE / 1000),
                    SqlType.TIMESTAMPTZ))
            .toList());
  }

  /// Returns whether the base has a note of a table, which its device may have forgotten.
  static boolean exist(StatementContext context, Shape shape) {
    DevicePosition shared = new DevicePosition(context, shape.device(), "", TABLE);
    return new DevicePosition(context, shape, TABLE).exists()
        || (shared.exists() && shared.text("error").startsWith(shape.name() + ": "));
  }
}

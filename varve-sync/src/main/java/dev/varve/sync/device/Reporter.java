package dev.varve.sync.device;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.PinAccess;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.TableNote;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Tells the base in one message which tables are idle, and of changes in their errors and pins.
///
/// @threads one at a time
final class Reporter {
  /// This comes before the report that each table would otherwise send by itself.
  private static final long IDLE_NANOS = 9_000_000_000L;

  private static final long CHANGE_NANOS = 1_000_000_000L;
  private static final int ERROR_CHARS_MAX = 1000;

  /// A passing failure is reported after this many attempts.
  private static final int FAILURES_MIN = 3;

  /// Differs from every note.
  private static final TableNote UNKNOWN = new TableNote("\0", List.of());

  private final String device;
  private final Map<String, TableNote> told = new HashMap<>();
  private final Map<String, TableNote> changed = new TreeMap<>();
  private long sent = System.nanoTime();
  private long idleSent = sent;

  Reporter(String device) {
    this.device = device;
  }

  /// Notes the outcome of a table's step.
  void observe(Flow table) {
    Failure failure = table.failure;
    if (failure == null || failure.lasting() || table.failures >= FAILURES_MIN) {
      if (table.takeStaleNote()) {
        told.put(table.baseName(), UNKNOWN);
      }
      observe(
          table.baseName(), failure != null ? failure.message() : table.rejection(), table.pins());
    }
  }

  void observe(String table, String error, List<PinAccess.Range> pins) {
    String text =
        error
            .substring(
                0,
                error.offsetByCodePoints(
                    0, Math.min(ERROR_CHARS_MAX, error.codePointCount(0, error.length()))))
            .replace('\0', ' ');
    TableNote note = new TableNote(text, pins);
    changed.compute(
        table, (_, _) -> note.equals(told.getOrDefault(table, TableNote.NONE)) ? null : note);
  }

  /// The next connection may reach a restored base.
  void disconnected() {
    told.replaceAll((_, _) -> UNKNOWN);
  }

  /// Sends what is due, or with `now` every change. Throws only if the connection has failed.
  void send(Link link, List<Flow> tables, boolean now) throws SQLException {
    long time = System.nanoTime();
    boolean idleDue = time - idleSent >= IDLE_NANOS;
    if (!(idleDue || (!changed.isEmpty() && (now || time - sent >= CHANGE_NANOS)))) {
      return;
    }
    sent = time;
    idleSent = idleDue ? time : idleSent;
    List<TableSender> idle =
        tables.stream()
            .filter(each -> idleDue && each instanceof TableSender table && table.isIdle())
            .map(TableSender.class::cast)
            .limit(TableNote.TABLES_MAX)
            .toList();
    List<String> names = changed.keySet().stream().limit(TableNote.TABLES_MAX).toList();
    if (idle.isEmpty() && names.isEmpty()) {
      return;
    }
    Bytes.Out body = new Bytes.Out().text(device);
    body.list(idle, table -> table.writeIdle(body));
    body.list(names, name -> requireNonNull(changed.get(name)).write(body.text(name)));
    try {
      Bytes.In reply = Messages.openReply(link.call(Messages.seal(Messages.STATUS, body)));
      for (TableSender table : idle) {
        if (reply.count(1) == 1) {
          table.reportedIdle();
        }
      }
      names.forEach(name -> told.put(name, requireNonNull(changed.remove(name))));
      told.values().removeIf(TableNote.NONE::equals);
    } catch (SQLException e) {
      if (Failure.ofBase(e).ofLink()) {
        throw e;
      }
      sent = time + IDLE_NANOS;
    }
  }
}

package dev.varve.sql.wire;

import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.ReplicationSession;
import dev.varve.sql.setting.Options;
import dev.varve.sql.storage.changes.ChangeLog;
import dev.varve.sql.storage.changes.SlotReader;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Answers the commands of a connection with `replication=database`.
final class Replication {
  private final Client client;
  private final ClientInput input;
  private final MessageReader in;
  private final MessageWriter out;
  private final Executor workers;
  private ReplicationSession.@Nullable Created created;

  /// Throws unless the client's role may replicate.
  Replication(
      Client client, ClientInput input, MessageReader in, MessageWriter out, Executor workers) {
    this.client = client;
    this.input = input;
    this.in = in;
    this.out = out;
    this.workers = workers;
    new SessionObjects(client).replication().requirePrivilege();
  }

  /// Runs a command, and returns its tag.
  String run(ReplicationRequest request) throws IOException {
    withdrawSnapshot();
    ReplicationSession session = new SessionObjects(client).replication();
    ChangeLog log = session.log();
    return switch (request) {
      case ReplicationRequest.Identify _ -> {
        row(
            "systemid timeline xlogpos dbname",
            Long.toString(log.identifier()),
            1L,
            Lsn.text(log.position()),
            client.database());
        yield "IDENTIFY_SYSTEM";
      }
      case ReplicationRequest.Create create -> {
        create(session, create);
        yield "CREATE_REPLICATION_SLOT";
      }
      case ReplicationRequest.Drop drop -> {
        session.drop(drop.slot(), drop.waits());
        yield "DROP_REPLICATION_SLOT";
      }
      case ReplicationRequest.Start start -> {
        try (SlotReader reader = session.read(start.slot(), start.position(), start.options())) {
          new ChangeSender(client, session, reader, out).run(input, in, workers);
        }
        out.begin('C').string("COPY 0").end();
        yield "START_REPLICATION";
      }
    };
  }

  private void create(ReplicationSession session, ReplicationRequest.Create create) {
    Options options = new Options(create.options(), SqlState.SYNTAX_ERROR);
    String use = options.choice("snapshot", "export", "export", "use", "nothing");
    boolean failover = options.flag("failover", false);
    options.unsupported("two_phase");
    options.finish();
    created =
        session.create(
            create.slot(),
            create.plugin(),
            create.temporary(),
            failover,
            ReplicationSession.SnapshotUse.valueOf(use.toUpperCase(Locale.ROOT)));
    row(
        "slot_name consistent_point snapshot_name output_plugin",
        create.slot(),
        Lsn.text(created.position()),
        created.snapshot(),
        create.plugin());
  }

  private void row(String names, @Nullable Object... values) {
    List<ResultColumn> columns = new ArrayList<>();
    for (String name : names.split(" ", -1)) {
      columns.add(
          new ResultColumn(
              name,
              values[columns.size()] instanceof Long ? SqlType.INTEGER : SqlType.TEXT,
              "",
              true));
    }
    RowFormat format = RowFormat.of(columns, false);
    format.describe(out, true, client.settings());
    format.write(out.begin('D'), columns, values, client.settings());
    out.end();
  }

  /// An exported snapshot lasts until the next command, or until the connection ends.
  void withdrawSnapshot() {
    if (created != null) {
      created.withdraw().run();
      created = null;
    }
  }
}

package dev.varve.cli.sql;

import dev.varve.cli.console.Meter;
import dev.varve.cli.input.InputRecord;
import dev.varve.cli.load.LoadSource;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Loads a file into a table in two passes: the first finds the types, the second inserts.
///
/// A new table is filled under a temporary name, so an interrupted load can simply be repeated.
public final class TableLoad {
  /// What to load into, and how. `key` and `engine` apply to a new table.
  public record Settings(
      String table,
      @Nullable String key,
      @Nullable String engine,
      Set<Notation> notations,
      boolean strict) {}

  /// The outcome. A load is incomplete if it stopped at a rejected row.
  public record Report(String table, long loaded, long rejected, boolean complete) {}

  private final Settings settings;
  private final Meter meter;
  private final Consumer<String> notes;
  private final Consumer<InputRecord.Malformed> onRejected;
  private long records;
  private long loaded;
  private long committed;
  private long rejected;
  private boolean complete = true;

  /// Prepares one load.
  public TableLoad(
      Settings settings,
      Meter meter,
      Consumer<String> notes,
      Consumer<InputRecord.Malformed> onRejected) {
    this.settings = settings;
    this.meter = meter;
    this.notes =
        note -> {
          meter.wipe();
          notes.accept(ResultPrinter.printable(note));
        };
    this.onRejected = onRejected;
  }

  /// Reads the whole source and inserts its rows.
  public Report run(Store store, LoadSource source) throws IOException {
    try (Database database = Database.on(store);
        Session session = database.session();
        SpillFile spool = store.createSpillFile()) {
      String name =
          session.schema().findTable(settings.table()) != null
              ? settings.table()
              : settings.table().toLowerCase(Locale.ROOT);
      Table existing = session.schema().findTable(name);
      ProfiledInput input = new ProfiledInput(existing, settings.notations());
      profile(source, input, spool);
      if (existing == null) {
        create(session, name, input, spool);
      } else {
        append(session, name, input, spool);
      }
      return new Report(name, loaded, rejected, complete);
    }
  }

  private void profile(LoadSource source, ProfiledInput input, SpillFile spool) throws IOException {
    source.records().columns().forEach(input::position);
    long size = source.size();
    try (DataOutputStream out = new DataOutputStream(spool.output())) {
      for (InputRecord record; complete && (record = source.records().next()) != null; ) {
        if (record instanceof InputRecord.Values values) {
          out.writeLong(values.line());
          input.write(values, out);
          if (++records % 1024 == 0) {
            meter.step("reading", "bytes", source.bytesRead(), size);
          }
        } else {
          reject((InputRecord.Malformed) record);
        }
      }
    }
    input.finish(notes);
  }

  private void reject(InputRecord.Malformed record) {
    rejected++;
    complete &= !settings.strict() && !record.isFatal();
    onRejected.accept(record);
  }

  private void create(Session session, String name, ProfiledInput input, SpillFile spool)
      throws IOException {
    String staging = Names.quote(name + " (loading)");
    String columns =
        input.columns.stream()
            .map(c -> Parser.quote(c.name) + " " + c.type())
            .collect(Collectors.joining(", "));
    String key =
        settings.key() == null
            ? ""
            : Stream.of(settings.key().split(",", -1))
                .map(input::columnName)
                .map(Names::quote)
                .collect(
                    Collectors.joining(
                        ", ",
                        ", CONSTRAINT " + Names.quote(name + "_pkey") + " PRIMARY KEY (",
                        ")"));
    String engine =
        settings.engine() == null
            ? ""
            : " WITH (engine = '" + KeyspaceOptions.engineKind(settings.engine()) + "')";
    session.execute("DROP TABLE IF EXISTS " + staging).close();
    session.execute("CREATE TABLE " + staging + " (" + columns + key + ")" + engine).close();
    try {
      insert(session, staging, input, spool);
      session.execute("ALTER TABLE " + staging + " RENAME TO " + Names.quote(name)).close();
      notes.accept("created table " + Parser.quote(name) + " (" + columns + ")");
    } finally {
      session.rollback();
      session.execute("DROP TABLE IF EXISTS " + staging).close();
    }
  }

  private void append(Session session, String name, ProfiledInput input, SpillFile spool)
      throws IOException {
    if (settings.key() != null || settings.engine() != null) {
      notes.accept("table " + name + " exists, so it keeps its primary key and engine");
    }
    try {
      insert(session, Names.quote(name), input, spool);
    } catch (IOException | RuntimeException e) {
      notes.accept(
          "the load stopped after adding " + Amounts.count(committed, "row") + " to " + name);
      throw e;
    }
  }

  private void insert(Session session, String table, ProfiledInput input, SpillFile spool)
      throws IOException {
    String names =
        input.columns.stream().map(c -> Names.quote(c.name)).collect(Collectors.joining(", "));
    Command insert =
        session.prepare(
            "INSERT INTO "
                + table
                + " ("
                + names
                + ") VALUES (?"
                + ", ?".repeat(input.columns.size() - 1)
                + ")");
    try (DataInputStream in = new DataInputStream(spool.input())) {
      session.begin();
      for (long done = 0;
          done < records && (insertNext(session, insert, input, in) || !settings.strict());
          done++) {
        if (done % 1024 == 0) {
          meter.step("loading", "rows", done, records);
        }
        if (session.isTransactionLarge() || loaded - committed == 20_000) {
          session.commit();
          committed = loaded;
          session.begin();
        }
      }
      session.commit();
    }
  }

  private boolean insertNext(Session session, Command insert, ProfiledInput input, DataInput in)
      throws IOException {
    long line = in.readLong();
    try (SqlResult result =
        session.execute(insert, input.convert(ProfiledInput.read(in)), new Cancellation(0), null)) {
      loaded += result.updateCount();
      return true;
    } catch (SqlException e) {
      if (!e.state().code().startsWith("2") && e.state() != SqlState.PROGRAM_LIMIT_EXCEEDED) {
        throw e;
      }
      reject(new InputRecord.Malformed(line, ResultPrinter.printable(e.reason()), false));
      return false;
    }
  }
}

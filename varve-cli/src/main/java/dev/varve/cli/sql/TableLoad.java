package dev.varve.cli.sql;

import dev.varve.cli.console.Meter;
import dev.varve.cli.input.InputRecord;
import dev.varve.cli.load.LoadSource;
import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.load.TableLoader;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.type.SqlException;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Loads a file into a table in two passes: the first finds the types, the second inserts.
public final class TableLoad {
  /// What to load into, and how. `key` and `engine` apply to a new table.
  public record Settings(
      String table,
      @Nullable String key,
      @Nullable String engine,
      Set<Notation> notations,
      boolean strict) {
    /// Returns the names of the primary key's columns, as the user wrote them.
    public List<String> keys() {
      return key == null ? List.of() : List.of(key.split(",", -1));
    }
  }

  /// The outcome. A load is incomplete if it stopped at a rejected row.
  public record Report(String table, long loaded, long rejected, boolean complete) {}

  private final Settings settings;
  private final Meter meter;
  private final Consumer<String> notes;
  private final Consumer<InputRecord.Malformed> onRejected;
  private long records;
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
          notes.accept(note);
        };
    this.onRejected = onRejected;
  }

  /// Reads the whole source and inserts its rows.
  public Report run(Store store, LoadSource source) throws IOException {
    try (Database database = Database.on(store);
        Session session = database.session();
        SpillFile spool = store.createSpillFile()) {
      TableLoader loader = new TableLoader(session, settings.table());
      ProfiledInput input = new ProfiledInput(loader, settings.notations());
      profile(source, input, spool);
      TableLoader.Rows rows = new SpooledRows(input, new DataInputStream(spool.input()));
      long loaded =
          loader.load(
              input.columns.stream().map(c -> new Column(c.name, c.type(), 0)).toList(),
              settings.keys().stream().map(input::columnName).toList(),
              settings.engine(),
              rows,
              notes);
      return new Report(loader.table(), loaded, rejected, complete);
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

  private final class SpooledRows implements TableLoader.Rows {
    private final ProfiledInput input;
    private final DataInput in;
    private long done;
    private long line;

    SpooledRows(ProfiledInput input, DataInput in) {
      this.input = input;
      this.in = in;
    }

    @Override
    public @Nullable Object @Nullable [] next() throws IOException {
      if (done == records) {
        return null;
      }
      if (done++ % 1024 == 0) {
        meter.step("loading", "rows", done, records);
      }
      line = in.readLong();
      return input.convert(ProfiledInput.read(in));
    }

    @Override
    public boolean skip(SqlException cause) {
      reject(new InputRecord.Malformed(line, cause.reason(), false));
      return !settings.strict();
    }
  }
}

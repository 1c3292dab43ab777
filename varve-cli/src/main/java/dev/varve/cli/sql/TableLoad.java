package dev.varve.cli.sql;

import dev.varve.cli.input.InputRecord;
import dev.varve.cli.input.RecordReader;
import dev.varve.cli.load.InputFile;
import dev.varve.cli.load.LoadSource;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.server.sql.FileLoader.Destination;
import dev.varve.server.sql.FileLoader.Listener;
import dev.varve.server.sql.FileLoader.Loaded;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.load.ExactValues;
import dev.varve.sql.load.ResumableRows;
import dev.varve.sql.load.TableLoader;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Loads a file into a table in two passes: the first finds the types, the second inserts.
public final class TableLoad {
  /// What to load into, and how. `key`, `engine` and `text` apply to a new table.
  ///
  /// @param table null to take the name from the file
  /// @param firstYear the earliest year that two digits mean; null to accept only evident ones
  /// @param text the columns whose type is not inferred
  /// @param emptyRows whether rows without any value are loaded; null to detect it
  /// @param resume see [ResumableRows]
  /// @param vectors whether arrays of floats become vectors
  /// @param skipsUnsupported whether a database is loaded although some of its rules cannot be kept
  /// @param limit the most rows to add, which is small for a preview
  public record Settings(
      @Nullable String table,
      @Nullable String key,
      @Nullable String engine,
      Set<Notation> notations,
      @Nullable Integer firstYear,
      List<String> text,
      @Nullable Boolean emptyRows,
      boolean strict,
      @Nullable Boolean resume,
      boolean vectors,
      boolean round,
      boolean skipsUnsupported,
      long limit) {
    /// Returns the table for a file that does not name its own.
    public String tableFor(InputFile input) {
      return table != null ? table : TableLoader.sqlName(input.stem());
    }

    /// Returns the names of the primary key's columns, as the user wrote them.
    public List<String> keys() {
      return key == null ? List.of() : List.of(key.split(",", -1));
    }
  }

  private final Settings settings;
  private final Listener listener;
  private final Consumer<String> notes;
  private final Rejections rejections;
  private long records;
  private long rejected;
  private long emptyRows;
  private boolean complete = true;

  /// Prepares one load.
  public TableLoad(Settings settings, Listener listener, Rejections rejections) {
    this.settings = settings;
    this.listener = listener;
    this.notes = listener::note;
    this.rejections = rejections;
  }

  /// Returns the store that remembers unfinished loads, or null if the destination cannot.
  public static @Nullable Store records(Destination destination) {
    return destination.replicated() ? null : destination.store();
  }

  /// Reads the whole source and inserts its rows. Nothing is inserted if the source cannot be read
  /// to its end, or seems to have another encoding.
  public Loaded run(Destination destination, String table, LoadSource source) throws IOException {
    try (SpillFile file = destination.store().createSpillFile()) {
      RowSpool spool = new RowSpool(file);
      TableLoader loader = new TableLoader(destination.session(), table).limit(settings.limit());
      ExactValues exact =
          new ExactValues(destination.session().settings().zone(), settings.round());
      ProfiledInput input =
          new ProfiledInput(loader, settings, source.records().layout(), exact, notes);
      try {
        if (!profile(source, input, spool, destination.session().tuning())) {
          return new Loaded(loader.table(), 0, rejected, false);
        }
        input.finish();
      } catch (UsageException e) {
        throw new UsageException(
            e.getMessage()
                + (String.valueOf(e.getMessage()).startsWith("line ")
                    ? ". Nothing was loaded"
                    : ""),
            e);
      }
      ResumableRows rows =
          new ResumableRows(
              records(destination), new SpooledRows(input, spool), settings.resume(), notes);
      long loaded =
          loader.load(
              input.columns.stream().map(c -> new Column(c.name, c.type(), 0)).toList(),
              settings.keys().stream().map(input::columnName).toList(),
              settings.engine(),
              rows,
              notes);
      if (emptyRows > 0 && settings.emptyRows() == null) {
        notes.accept(
            input.keepsEmptyRows()
                ? "loaded "
                    + Amounts.count(emptyRows, "empty row")
                    + " as NULL; see --no-empty-rows"
                : "skipped " + Amounts.count(emptyRows, "empty row") + "; see --empty-rows");
      }
      return new Loaded(
          loader.table(), loaded + rows.resumed(), rejected + rows.rejectedEarlier(), complete);
    }
  }

  /// Returns false if the load must not start. After a strict load has stopped, the remaining rows
  /// still decide the types, because a retry will add them.
  private boolean profile(LoadSource source, ProfiledInput input, RowSpool spool, Tuning tuning)
      throws IOException {
    RecordReader reader = source.records();
    input.declare(reader.columns());
    reader.includeEmptyRows();
    long size = source.size();
    long position = 0;
    try (FirstPass pass = new FirstPass(input, spool, tuning)) {
      for (InputRecord record; (record = reader.next()) != null; position++) {
        if (position % 1024 == 0) {
          listener.progress("reading", "bytes", source.bytesRead(), size);
        }
        if (record instanceof InputRecord.Malformed malformed) {
          pass.finish();
          if (malformed.isFatal() || malformed.doubtsEncoding()) {
            abandon(malformed);
            return false;
          } else if (complete) {
            reject(malformed);
          }
        } else {
          pass.add((InputRecord.Values) record, position, complete);
          records += complete ? 1 : 0;
        }
      }
      pass.finish();
    }
    return true;
  }

  private void abandon(InputRecord.Malformed cause) {
    String reason =
        cause.reason()
            + (cause.doubtsEncoding() ? ", or --encoding UTF-8 to reject only such rows" : "")
            + ". Nothing was loaded";
    reject(new InputRecord.Malformed(cause.line(), reason, true));
  }

  private void reject(InputRecord.Malformed record) {
    rejected++;
    complete &= !settings.strict();
    rejections.add("line", record.line(), record.reason(), record.isFatal());
  }

  private final class SpooledRows implements ResumableRows.Source {
    private final ProfiledInput input;
    private final RowSpool spool;
    private SpooledRow row = new SpooledRow(0, 0, List.of());
    private long done;

    SpooledRows(ProfiledInput input, RowSpool spool) throws IOException {
      this.input = input;
      this.spool = spool;
      spool.rewind();
    }

    @Override
    public boolean advance() throws IOException {
      while (done < records) {
        done++;
        row = spool.next();
        if (!input.isEmpty(row)) {
          return true;
        }
        emptyRows++;
        if (input.keepsEmptyRows()) {
          return true;
        }
      }
      return false;
    }

    @Override
    public void reportProgress() {
      listener.progress("loading", "rows", done, records);
    }

    @Override
    public long position() {
      return row.position();
    }

    @Override
    public long fingerprint() {
      return row.fingerprint();
    }

    @Override
    public @Nullable Object[] values() {
      return input.convert(row);
    }

    @Override
    public long line() {
      return row.line();
    }

    @Override
    public boolean skip(long line, SqlException cause) {
      reject(new InputRecord.Malformed(line, cause.reasonAndDetail(), false));
      return !settings.strict();
    }

    @Override
    public boolean hasRejected() {
      return rejected > 0;
    }

    @Override
    public void reconsiderTypes() throws IOException {
      List<ColumnProfile> inferred = input.undeclared();
      while (advance()) {
        if (done % 1024 == 0) {
          reportProgress();
        }
        for (SpooledRow.Field field : row.fields()) {
          if (field.text() != null) {
            inferred.get(field.column()).observe(field.text(), field.kind(), row.line());
          }
        }
      }
      rewind();
      input.adopt(inferred);
    }

    @Override
    public void rewind() throws IOException {
      spool.rewind();
      done = 0;
      emptyRows = 0;
    }
  }
}

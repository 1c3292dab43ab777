package dev.varve.parquet;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Store;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.load.ExactValues;
import dev.varve.sql.load.ResumableRows;
import dev.varve.sql.load.TableLoader;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;

/// Loads a Parquet file into a table, which it creates if necessary.
///
/// A new table appears only when the load succeeds. A load into an existing table commits in
/// chunks, and keeps them if it fails. A retry skips the rows that the failed load added.
///
/// @threads one at a time
public final class ParquetImport {
  /// Follows a load. An exception from any method stops it.
  public interface Listener {
    /// Reports an invalid row, counted from 1. Returns true to continue, or false to end the load
    /// and keep the earlier rows. By default it throws.
    default boolean rejected(long row, SqlException cause) {
      throw new SqlException(cause.state(), "row " + row + ": " + cause.reasonAndDetail(), cause);
    }

    /// Reports how many of the file's rows were read.
    default void progress(long rows, long total) {}

    /// Reports something that the user should know, such as a new table's columns.
    default void note(String text) {}
  }

  /// The outcome. A load is incomplete if the listener ended it. `loaded` includes the rows of a
  /// load that this one resumed.
  public record Report(String table, long loaded, long rejected, boolean complete) {}

  private final Path file;
  private List<String> key = List.of();
  private @Nullable String engine;
  private boolean round;
  private long limit = Long.MAX_VALUE;
  private @Nullable Boolean resume;
  private Listener listener = new Listener() {};

  private ParquetImport(Path file) {
    this.file = file;
  }

  /// Prepares a load of this file.
  public static ParquetImport of(Path file) {
    return new ParquetImport(file);
  }

  /// Sets the primary key of a new table.
  public ParquetImport key(String... columns) {
    key = List.of(columns);
    return this;
  }

  /// Sets the engine of a new table: `btree`, `lsm` or `rbtree`. Null selects the default.
  public ParquetImport engine(@Nullable String name) {
    engine = name;
    return this;
  }

  /// Sets whether to round values that are more precise than their column, and to drop nanoseconds.
  /// By default their rows are rejected.
  public ParquetImport round(boolean value) {
    round = value;
    return this;
  }

  /// Sets whether to skip the rows that a failed load of the same rows added. By default they are
  /// skipped, but the load fails if the table's size has changed since.
  public ParquetImport resume(boolean value) {
    resume = value;
    return this;
  }

  /// Ends the load after this many rows. The types of a new table still fit the whole file.
  public ParquetImport limit(long rows) {
    limit = rows;
    return this;
  }

  /// Sets the listener.
  public ParquetImport listener(Listener value) {
    listener = value;
    return this;
  }

  /// Runs the load.
  ///
  /// @throws IOException if the file is missing, unreadable or corrupt
  /// @throws dev.varve.kv.UsageException if it is not Parquet, or does not fit the table's columns
  /// @throws SqlException if a row is rejected and the listener throws
  public Report into(Database database, String table) throws IOException {
    try (Session session = ToolSession.open(database)) {
      return into(session, database.store(), table);
    }
  }

  /// Runs the load in a session that has no open transaction.
  ///
  /// @param store remembers a failed load for its retry; null if the store is replicated
  public Report into(Session session, @Nullable Store store, String table) throws IOException {
    try (ParquetRows rows = new ParquetRows(file)) {
      rows.checkSupported();
      TableLoader loader = new TableLoader(session, table).limit(limit);
      loader.expect(rows.schema().getFields().stream().map(Type::getName).toList());
      List<Column> columns = new ArrayList<>();
      List<ColumnReader> readers = new ArrayList<>();
      for (Type field : rows.schema().getFields()) {
        Column column = column(field, rows, loader);
        columns.add(column);
        readers.add(
            ColumnReader.checked(
                field,
                column.name(),
                column.type(),
                new ExactValues(session.settings().zone(), round)));
      }
      Input input = new Input(rows, readers);
      input.rewind();
      ResumableRows resumable = new ResumableRows(store, input, resume, listener::note);
      List<String> keyColumns = key.stream().map(name -> keyColumn(name, columns, loader)).toList();
      long loaded = loader.load(columns, keyColumns, engine, resumable, listener::note);
      return new Report(
          loader.table(),
          loaded + resumable.resumed(),
          input.rejected + resumable.rejectedEarlier(),
          input.complete);
    }
  }

  private static String keyColumn(String name, List<Column> columns, TableLoader loader) {
    return Stream.of(name, TableLoader.sqlName(name))
        .filter(each -> columns.stream().anyMatch(column -> column.name().equals(each)))
        .findFirst()
        .orElse(loader.columnName(name));
  }

  private Column column(Type field, ParquetRows rows, TableLoader loader) throws IOException {
    String declared = ParquetExport.declaredType(rows.footer(), field.getName());
    boolean wasColumn = rows.metadata().containsKey(ParquetExport.TYPE_KEY + field.getName());
    String name = loader.addColumn(field.getName(), wasColumn);
    SqlType type = loader.existingType(name);
    if (type == null) {
      type =
          declared == null && Nested.isFloatList(field)
              ? floatListType(field, rows)
              : ColumnReader.type(field, declared);
    }
    // DuckDB marks a column as required whenever this one file has no null in it.
    boolean notNull = declared != null && field.isRepetition(Type.Repetition.REQUIRED);
    return new Column(name, type, 0).withNotNull(notNull);
  }

  /// Reads the whole column, because a vector index needs the number of dimensions.
  private SqlType floatListType(Type field, ParquetRows rows) throws IOException {
    rows.rewind(List.of(field));
    int shortest = Integer.MAX_VALUE;
    int longest = 0;
    long done = 0;
    for (Group row = rows.next(); row != null; row = rows.next()) {
      if (done++ % 1024 == 0) {
        listener.progress(0, rows.count());
      }
      if (row.getFieldRepetitionCount(0) > 0) {
        float[] values = Nested.floats(row.getGroup(0, 0));
        if (values == null || values.length == 0 || values.length > SqlType.DIMENSIONS_MAX) {
          return SqlType.JSON;
        }
        shortest = Math.min(shortest, values.length);
        longest = Math.max(longest, values.length);
      }
    }
    return new SqlType(SqlType.Kind.VECTOR, shortest == longest ? longest : 0, 0);
  }

  private final class Input implements ResumableRows.Source {
    private final ParquetRows rows;
    private final List<ColumnReader> readers;
    private final long total;
    private @Nullable Group row;
    private long done;
    private long rejected;
    private boolean complete = true;

    Input(ParquetRows rows, List<ColumnReader> readers) {
      this.rows = rows;
      this.readers = readers;
      total = rows.count();
    }

    @Override
    public boolean advance() throws IOException {
      done++;
      row = rows.next();
      return row != null;
    }

    @Override
    public void reportProgress() {
      listener.progress(Math.min(done, total), total);
    }

    @Override
    public long position() {
      return done;
    }

    @Override
    public long fingerprint() {
      return RowFingerprint.of(requireNonNull(row));
    }

    @Override
    public @Nullable Object[] values() {
      @Nullable Object[] values = new Object[readers.size()];
      for (int i = 0; i < values.length; i++) {
        values[i] = readers.get(i).read(requireNonNull(row), i);
      }
      return values;
    }

    @Override
    public boolean hasRejected() {
      return rejected > 0;
    }

    @Override
    public void rewind() throws IOException {
      rows.rewind(rows.schema().getFields());
      done = 0;
    }

    @Override
    public boolean skip(long line, SqlException cause) {
      rejected++;
      complete = listener.rejected(line, cause);
      return complete;
    }
  }
}

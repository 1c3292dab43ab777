package dev.varve.sql.load;

import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.UsageException;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.commit.CommitAdditions;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Inserts any number of rows into a new or an existing table, committing in chunks.
///
/// A new table is filled under a temporary name, so an interrupted load can simply be repeated.
/// [ResumableRows] make that true for an existing table too.
public final class TableLoader {
  private static final int CHUNK_ROWS = 20_000;
  static final int BATCH_ROWS = 1024;

  /// The input of a load.
  public interface Rows {
    /// Returns the next row's values, or null at the end.
    ///
    /// @throws SqlException with a data error if only this row is invalid
    @Nullable Object @Nullable [] next() throws IOException;

    /// Reports that the latest row was rejected. Returns whether to continue.
    boolean skip(SqlException cause);

    /// Returns up to `count` of the valid rows that [#next] is about to return.
    default List<Object[]> peek(int count) throws IOException {
      return List.of();
    }
  }

  private final Session session;
  private final Name destination;
  private final String table;
  private final @Nullable Table existing;
  private final Set<String> used = new HashSet<>();
  private final Set<String> expected = new HashSet<>();
  private long loaded;
  private long committed;
  private boolean keepsReservedWords;
  private List<String> declared = List.of();

  /// Starts again at 1 after a rejected row, which costs the work on the rest of its batch.
  private int batchRows = BATCH_ROWS;

  private long limit = Long.MAX_VALUE;

  /// Prepares one load. The name is folded to lower case unless a table has exactly this name, and
  /// may start with a schema.
  public TableLoader(Session session, String name) {
    this.session = session;
    destination = session.schema().typedName(name);
    table = destination.qualified();
    existing = session.schema().findTable(destination);
  }

  /// Turns a heading into one lower-case word: `Unit Price` becomes `unit_price`.
  public static String sqlName(String heading) {
    String name =
        heading
            .toLowerCase(Locale.ROOT)
            .replaceAll("(?U)^\\W+|\\W+$", "")
            .replaceAll("(?U)\\W+", "_");
    return name.isEmpty() ? "unnamed" : name.substring(0, Math.min(name.length(), 100));
  }

  /// Makes the load end after this many rows, for a preview.
  public TableLoader limit(long rows) {
    limit = rows;
    return this;
  }

  /// Lets columns be named by reserved words, for a source whose own SQL refers to them.
  public TableLoader keepReservedWords() {
    keepsReservedWords = true;
    return this;
  }

  /// Gives a new table these definitions of columns, which may include generated ones, in place of
  /// the names and types of the loaded columns.
  public void define(List<String> definitions) {
    declared = List.copyOf(definitions);
  }

  /// Announces headings before they are added, so that no reserved word takes the name of one.
  public void expect(List<String> headings) {
    headings.forEach(heading -> expected.add(sqlName(heading)));
  }

  /// Returns the [#sqlName] of a heading. A reserved word such as `order` becomes `order_`, unless
  /// the input has that heading too. An existing table decides by which of the two columns it has.
  public String columnName(String heading) {
    String name = sqlName(heading);
    String plain = name + "_";
    if (!Parser.isReserved(name) || expected.contains(plain)) {
      return name;
    }
    if (existing == null) {
      return keepsReservedWords ? name : plain;
    }
    return existing.columnIndex(name) < 0 && existing.columnIndex(plain) >= 0 ? plain : name;
  }

  /// Returns the table's name.
  public String table() {
    return table;
  }

  /// Returns the column name for the input's next heading.
  ///
  /// @param verbatim whether a new table takes the heading unchanged
  /// @throws UsageException if the table exists and has no such column
  public String addColumn(String heading, boolean verbatim) {
    if (used.size() == Table.COLUMNS_MAX) {
      throw new UsageException("the input has more than " + Table.COLUMNS_MAX + " columns");
    }
    boolean keep = existing == null ? verbatim : existing.columnIndex(heading) >= 0;
    String base = keep ? heading : sqlName(heading);
    String name = keep ? heading : columnName(heading);
    for (int n = 2; !used.add(name); n++) {
      name = base + "_" + n;
    }
    if (existing != null && existing.columnIndex(name) < 0) {
      throw new UsageException(
          "table "
              + table
              + " has no column "
              + Names.quote(name)
              + Names.suggest(name, existing.columns().stream().map(Column::name).toList()));
    }
    return name;
  }

  /// Returns the type of a column that [#addColumn] returned, or null if the table is new.
  public @Nullable SqlType existingType(String column) {
    return existing == null ? null : existing.columns().get(existing.columnIndex(column)).type();
  }

  /// Returns whether a column that [#addColumn] returned needs a value from the input.
  public boolean isRequired(String column) {
    return existing != null && existing.columns().get(existing.columnIndex(column)).notNull();
  }

  /// Converts a column of the existing table.
  ///
  /// @throws SqlException if its values, a view or the memory limit prevent that
  public void changeType(String column, SqlType type) {
    run(
        "ALTER TABLE %s ALTER COLUMN %s TYPE %s"
            .formatted(destination.sql(), Names.quote(column), type));
  }

  /// Inserts the rows and returns their number. The types, key and engine apply to a new table.
  public long load(
      List<Column> columns,
      List<String> key,
      @Nullable String engine,
      Rows rows,
      Consumer<String> notes)
      throws IOException {
    if (existing == null) {
      create(columns, key, engine, rows, notes);
    } else {
      if (!key.isEmpty() || engine != null) {
        notes.accept("table " + table + " exists, so it keeps its primary key and engine");
      }
      append(existing, columns, rows, notes);
    }
    if (rows instanceof ResumableRows resumable) {
      resumable.finish();
    }
    return loaded;
  }

  private void append(Table target, List<Column> columns, Rows rows, Consumer<String> notes)
      throws IOException {
    try {
      insert(target, columns, rows);
    } catch (IOException | RuntimeException e) {
      if (committed > 0) {
        notes.accept(
            "the load stopped after adding "
                + ResumableRows.rows(committed)
                + " to "
                + table
                + (rows instanceof ResumableRows resumable && resumable.isRemembered()
                    ? "; repeat it to add the rest"
                    : ""));
      }
      throw e;
    }
  }

  private void create(
      List<Column> columns,
      List<String> key,
      @Nullable String engine,
      Rows rows,
      Consumer<String> notes)
      throws IOException {
    Name stagingName = new Name(destination.schema(), destination.text() + " (loading)", -1);
    String staging = stagingName.sql();
    String definitions =
        !declared.isEmpty()
            ? String.join(", ", declared)
            : columns.stream()
                .map(
                    c -> Parser.quote(c.name()) + " " + c.type() + (c.notNull() ? " NOT NULL" : ""))
                .collect(Collectors.joining(", "));
    String constraint =
        key.isEmpty()
            ? ""
            : ", CONSTRAINT "
                + Names.quote(destination.text() + "_pkey")
                + " PRIMARY KEY "
                + list(key);
    String options =
        engine == null
            ? ""
            : " WITH (engine = '"
                + (engine.equalsIgnoreCase(Table.COLUMNAR)
                    ? Table.COLUMNAR
                    : KeyspaceOptions.engineKind(engine))
                + "')";
    run("DROP TABLE IF EXISTS " + staging);
    run("CREATE TABLE " + staging + " (" + definitions + constraint + ")" + options);
    try {
      insert(session.schema().table(stagingName), columns, rows);
      if (loaded == 0 && rows instanceof ResumableRows resumable && resumable.hasRejected()) {
        notes.accept("table " + destination.sql() + " was not created");
        return;
      }
      session.atomically(() -> publish(stagingName));
      notes.accept("created table " + destination.sql() + " (" + definitions + ")");
    } finally {
      run("DROP TABLE IF EXISTS " + staging);
    }
  }

  /// Gives the table, and the constraints that were named after it, the destination's name.
  private void publish(Name staging) {
    String alter = "ALTER TABLE " + staging.sql() + " RENAME ";
    for (Column column : session.schema().table(staging).columns()) {
      String name = column.notNullName();
      if (name != null && name.startsWith(staging.text())) {
        String lasting = destination.text() + name.substring(staging.text().length());
        run(alter + "CONSTRAINT " + Names.quote(name) + " TO " + Names.quote(lasting));
      }
    }
    run(alter + "TO " + Names.quote(destination.text()));
  }

  private void insert(Table target, List<Column> columns, Rows rows) throws IOException {
    List<String> names = columns.stream().map(Column::name).toList();
    if (rows instanceof ResumableRows resumable) {
      Index key = target.immediatePrimaryKey();
      boolean keyed = key != null && names.containsAll(target.columnNames(key.columns()));
      resumable.begin(
          session.schema(), target, resumable.isRemembered() ? count(target) : 0, keyed);
      if (existing == null) {
        resumable.created(target);
      } else if (resumable.resumesCreationOf(target)) {
        resumable.reconsiderTypes();
        resumable.created(session.schema().table(destination));
      }
    }
    Command insert =
        session.prepare(
            "INSERT INTO %s %s OVERRIDING SYSTEM VALUE VALUES (?%s)"
                .formatted(qualified(target), list(names), ", ?".repeat(columns.size() - 1)));
    session.begin();
    try (LoadThread helper = new LoadThread(session.tuning())) {
      if (rows instanceof ResumableRows resumable) {
        resumable.readWith(helper);
      }
      while (loaded < limit && insertNext(insert, rows)) {
        if (session.isTransactionLarge() || loaded - committed == chunkRows()) {
          commit(rows);
          session.begin();
        }
      }
      commit(rows);
    } finally {
      session.rollback();
    }
  }

  private void commit(Rows rows) {
    if (rows instanceof ResumableRows resumable) {
      CommitAdditions.during(session::commit, resumable::save);
    } else {
      session.commit();
    }
    committed = loaded;
  }

  /// Chunks grow with a load, until they are large enough to bypass the log.
  private long chunkRows() {
    return committed < 5 * CHUNK_ROWS ? CHUNK_ROWS : committed;
  }

  private String qualified(Table stored) {
    return new Name(session.schema().schemaName(stored), stored.name(), -1).sql();
  }

  private long count(Table target) {
    try (SqlResult result = session.execute("SELECT count(*) FROM " + qualified(target))) {
      return (Long) Objects.requireNonNull(result.next())[0];
    }
  }

  private void insertBatch(Command insert, List<Object[]> batch, Rows rows) throws IOException {
    int[] done = {0};
    try {
      session.executeBatch(
          insert,
          batch,
          new Cancellation(0),
          null,
          count -> {
            loaded += count;
            done[0]++;
          });
    } finally {
      // The row that has failed becomes the latest.
      for (int i = 0; i < Math.min(batch.size(), done[0] + 1); i++) {
        var _ = rows.next();
      }
    }
  }

  private boolean insertNext(Command insert, Rows rows) throws IOException {
    List<Object[]> batch =
        rows.peek((int) Math.min(batchRows, Math.min(limit, committed + chunkRows()) - loaded));
    batchRows = Math.min(BATCH_ROWS, 2 * batchRows);
    try {
      if (batch.size() > 1) {
        insertBatch(insert, batch, rows);
        return true;
      }
      @Nullable Object[] row = rows.next();
      if (row == null) {
        return false;
      }
      try (SqlResult result = session.execute(insert, row, new Cancellation(0), null)) {
        loaded += result.updateCount();
      }
      return true;
    } catch (SqlException e) {
      String code = e.state().code();
      if (!code.startsWith("22")
          && !code.startsWith("23")
          && e.state() != SqlState.PROGRAM_LIMIT_EXCEEDED) {
        throw e;
      }
      batchRows = 1;
      return rows.skip(e);
    }
  }

  private void run(String sql) {
    session.execute(sql).close();
  }

  private static String list(List<String> names) {
    return names.stream().map(Names::quote).collect(Collectors.joining(", ", "(", ")"));
  }
}

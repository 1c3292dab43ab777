package dev.varve.sql.copy;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.txn.CopyProgress;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The input of a planned `COPY FROM`, with its format and its columns. It serves one run.
public final class CopySource {
  /// What other sessions see of the run.
  public final CopyProgress progress;

  /// The line of each row of the batch that is being inserted.
  public long[] lines = {};

  final CopyInput input;
  final CopyOptions options;
  final List<Column> columns;

  /// The value of a field that asks for its column's default.
  final @Nullable Object defaultValue;

  private final String name;
  private boolean distributed;
  private boolean hasParents;
  private boolean hasShards;
  private long confirmedLine;

  /// Describes a run.
  ///
  /// @param hasDefaults whether the rows go to a table, which supplies defaults
  public CopySource(
      CopyInput input,
      CopyOptions options,
      Entry target,
      List<Column> columns,
      boolean hasDefaults) {
    this.input = input;
    this.options = options;
    this.columns = columns;
    name = target.name();
    defaultValue = hasDefaults ? Column.DEFAULT : null;
    progress = new CopyProgress(true, target.id());
  }

  /// Notes the table that receives the rows.
  public void writesTo(Table table) {
    distributed = table.distribution() != null;
    hasParents = !table.foreignKeys().isEmpty();
  }

  /// Returns whether a row counts even if a trigger skips it. PostgreSQL counts every row that it
  /// gives to an `INSTEAD OF` trigger.
  public boolean countsEveryRow() {
    return defaultValue == null;
  }

  /// Returns the types of the vectors. Those that can hold [Column#DEFAULT] are untyped.
  public List<SqlType> types() {
    return columns.stream()
        .map(column -> options.defaultText() == null ? column.type().base() : SqlType.NULL)
        .toList();
  }

  /// Returns whether Arrow values are rounded to their columns.
  public boolean rounds() {
    return options.rounds();
  }

  /// Returns the columns that receive values.
  public List<Column> columns() {
    return columns;
  }

  /// Starts to read, in batches of up to `rowsMax` rows.
  public CopyRows open(StatementContext context, int threadsMax, int rowsMax) {
    if (options.format() != CopyOptions.Format.ARROW) {
      return new CopyReader(this, context, threadsMax, rowsMax);
    }
    CopyRows.Decoder decoder = input.arrow;
    if (decoder == null) {
      throw CopyInput.lacksArrow();
    }
    start(context);
    return decoder.open(this, context, rowsMax);
  }

  /// Reads at least one byte of the input for a [CopyRows.Decoder], or returns -1 at the end.
  public int bytes(byte[] into, int offset, int length) {
    int count = input.read(into, offset, length);
    progress.bytes = input.position();
    return count;
  }

  /// The table is locked before the first read. After that, only a change of a parent table or a
  /// move of rows between shards can restart the statement.
  void start(StatementContext context) {
    hasShards = distributed && context.role() == ShardRole.COORDINATOR;
    context.transaction().session().activity().copy(progress);
    boolean binary = options.format().isBinary();
    input.start(context, binary, columns.size(), hasShards || hasParents);
  }

  /// Notes that the shards have accepted the rows up to a line.
  public void confirmed(long line) {
    confirmedLine = line;
  }

  /// Returns how many lines up to this one a shard may still reject.
  public long unconfirmedLines(long line) {
    return hasShards ? line - confirmedLine : 0;
  }

  /// Returns whether the row of a line must be confirmed before the next is inserted.
  public boolean isSearched(long line) {
    return isSearched(line, line);
  }

  /// Like [#isSearched(long)], for any line of a range.
  public boolean isSearched(long first, long last) {
    return first <= input.searchTo && last >= input.searchFrom;
  }

  /// Returns whether the values of a row can cause an error.
  public static boolean isAboutRow(SqlException error) {
    return error.code().matches("(22|23|44|54|P0)...");
  }

  /// Returns the error of an insert with the line that was inserted last. Shards report errors
  /// late, so the statement must then run again and confirm each of the doubtful rows.
  public SqlException rejected(SqlException error, long line) {
    if (!isAboutRow(error)) {
      return hasShards ? error : located(error, line, -1);
    }
    if (hasShards && line > input.searchTo) {
      input.searchFrom = confirmedLine;
      input.searchTo = line;
      input.wantsSearch = true;
    }
    return located(error, line, -1);
  }

  /// Adds a line of the input to an error, and a column unless that is -1.
  public SqlException located(SqlException error, long line, int column) {
    return error
        .reworded(error.reason() + " (COPY line " + line + ")")
        .within(
            "COPY "
                + name
                + ", line "
                + line
                + (column < 0 ? "" : ", column " + columns.get(column).name()));
  }
}

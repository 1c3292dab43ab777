package dev.varve.sql.load;

import dev.varve.kv.Cursor;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.load.UnfinishedLoad.Run;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.Values;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The rows of a load that can be retried without adding a row twice.
///
/// Each commit includes an [UnfinishedLoad] that identifies the rows added so far. It is deleted if
/// the load ends without a rejected row. A later load whose input contains all those rows skips
/// them. The rows are recognized by content, so the retry may use a corrected file or a pipe.
///
/// @threads one at a time
public final class ResumableRows implements TableLoader.Rows {
  private static final String KEYSPACE = "loads";
  private static final int RECORDS_PER_TABLE = 16;

  /// Beyond this many runs, the last run also covers rejected rows.
  private static final int RUNS_MAX = 4096;

  /// So many equal rows are no coincidence. The first run ends here, to detect an edited input.
  private static final int CONVINCING_ROWS = 16;

  /// An input that can be read twice. A [LoadThread] may read rows while [#skip] or [#hasRejected]
  /// runs.
  public interface Source {
    /// Moves to the next row, and returns false at the end.
    boolean advance() throws IOException;

    /// Reports how far it has been read, on the load's own thread. An exception ends the load.
    default void reportProgress() {}

    /// Returns the row's number. It also counts unreadable rows, which [#advance] omits.
    long position();

    /// Returns the [Fingerprint] of the row as the input has it, before any conversion.
    long fingerprint();

    /// Returns the row's values.
    ///
    /// @throws SqlException with a data error if only this row is invalid
    @Nullable Object[] values();

    /// Returns the number by which the user finds the row.
    default long line() {
      return position();
    }

    /// Reports that the row of a [#line] was rejected. Returns whether to continue.
    boolean skip(long line, SqlException cause);

    /// Returns whether any row was rejected or unreadable.
    boolean hasRejected();

    /// Moves before the first row.
    void rewind() throws IOException;

    /// Called before a retry adds to a table that holds only the rows of the load that created it.
    /// Rows that were unreadable then had no say in its types; see [TableLoader#changeType].
    default void reconsiderTypes() throws IOException {}
  }

  /// A row of the source, with its values or the reason why it has none.
  private record Row(
      long position,
      long line,
      long fingerprint,
      @Nullable Object[] values,
      @Nullable SqlException error) {}

  private final Deque<Row> ahead = new ArrayDeque<>();
  private Row latest = new Row(0, 0, 0, new Object[0], null);
  private boolean exhausted;
  private @Nullable IOException failure;
  private long rowsRead;
  private LoadThread helper = new LoadThread(Tuning.STANDARD);

  /// The batch that [#helper] is reading, or null. Until it is taken, the source belongs to that.
  private @Nullable Batch coming;

  /// Consecutive rows, of which only the last can be invalid.
  private final class Batch {
    final List<Row> rows = new ArrayList<>();
    long bytes;

    void fill(int count) throws IOException {
      while (bytes < LoadThread.BATCH_BYTES && rows.size() < count && advance()) {
        Row row = read();
        rows.add(row);
        bytes += row.error != null ? LoadThread.BATCH_BYTES : Values.sizeOfAll(row.values);
      }
    }
  }

  private final Source source;
  private final @Nullable Boolean resume;
  private final Consumer<String> notes;
  private final @Nullable Keyspace records;
  private final List<Run> runs = new ArrayList<>();
  private byte[] key = {};
  private @Nullable RunFinder earlier;
  private int earlierRunsPassed;
  private long index;
  private long tableRows;
  private long added;
  private long firstPosition;
  private long lastPosition;
  private long createdColumns;
  private boolean inserting;

  /// @param store keeps the records; null for a replicated store, where no load can be resumed
  /// @param resume true to skip an unfinished load's rows even if the table has changed since,
  ///   false never to skip them, and null to fail if that is in doubt
  public ResumableRows(
      @Nullable Store store, Source source, @Nullable Boolean resume, Consumer<String> notes) {
    this.records =
        store == null
            ? null
            : store.layerKeyspace(Storage.LAYER, KEYSPACE, Storage.options(KEYSPACE));
    this.source = source;
    this.resume = resume;
    this.notes = notes;
  }

  /// Returns the number of rows that an unfinished load had added, and that this one skips.
  public long resumed() {
    return earlier == null ? 0 : earlier.load.added();
  }

  /// Returns the number of rows that an unfinished load rejected, and that this one cannot retry.
  public long rejectedEarlier() {
    return earlier == null ? 0 : earlier.load.rejectedInRuns();
  }

  /// Sets the thread that reads ahead, which the caller closes before the source.
  void readWith(LoadThread thread) {
    helper = thread;
  }

  boolean isRemembered() {
    return records != null;
  }

  boolean hasRejected() {
    return source.hasRejected() || rejectedEarlier() > 0;
  }

  /// Looks for an unfinished load of the same rows.
  ///
  /// @param keyed whether the input has the primary key, which rejects rows that are added twice
  /// @throws UsageException if it is unclear which rows the table already has
  void begin(Schema schema, Table table, long rows, boolean keyed) throws IOException {
    tableRows = rows;
    List<RunFinder> finders = records == null ? List.of() : readRecords(records, schema, table);
    if (finders.isEmpty()) {
      return;
    }
    while (!finders.stream().allMatch(RunFinder::foundAll) && source.advance()) {
      countRow();
      long fingerprint = source.fingerprint();
      finders.forEach(finder -> finder.accept(source.position(), fingerprint));
    }
    source.rewind();
    finders.removeIf(finder -> !finder.startsAlike && finder.rowsFound < CONVINCING_ROWS);
    finders.stream()
        .filter(RunFinder::foundAll)
        .findFirst()
        .or(() -> finders.stream().findFirst())
        .ifPresent(finder -> decide(finder, table.name(), keyed));
  }

  /// Returns the table's records, newest first, and deletes those that no longer apply.
  private List<RunFinder> readRecords(Keyspace records, Schema schema, Table table) {
    List<RunFinder> found = new ArrayList<>();
    List<byte[]> obsolete = new ArrayList<>();
    long lastNumber = 0;
    try (Cursor cursor = records.cursor()) {
      for (boolean valid = cursor.seekToLast(); valid; valid = cursor.previous()) {
        ByteBuffer parts = ByteBuffer.wrap(cursor.key());
        int tableId = parts.getInt();
        if (tableId == table.id()) {
          lastNumber = Math.max(lastNumber, parts.getLong());
          UnfinishedLoad load = UnfinishedLoad.parse(cursor.value());
          if (load == null || wasUndone(load, table) || found.size() == RECORDS_PER_TABLE) {
            obsolete.add(cursor.key());
          } else {
            found.add(new RunFinder(cursor.key(), load));
          }
        } else if (schema.findTable(tableId) == null) {
          obsolete.add(cursor.key());
        }
      }
    }
    obsolete.forEach(records::delete);
    key = ByteBuffer.allocate(12).putInt(table.id()).putLong(lastNumber + 1).array();
    return found;
  }

  /// A time series can also return to its former size by deleting older rows.
  private boolean wasUndone(UnfinishedLoad load, Table table) {
    return tableRows == 0
        || (table.series() == null && tableRows == load.tableRows() - load.added());
  }

  private void decide(RunFinder finder, String table, boolean keyed) {
    UnfinishedLoad load = finder.load;
    String fact = "an unfinished load added " + rows(load.added()) + " to " + table;
    if (Boolean.FALSE.equals(resume)) {
      if (finder.foundAll() && records != null) {
        records.delete(finder.key);
      }
    } else if (finder.foundAll() && (resume != null || tableRows == load.tableRows())) {
      earlier = finder;
      key = finder.key;
      added = load.added();
      notes.accept("resuming: " + fact + "; they are skipped, unless you use --no-resume");
      if (rejectedEarlier() > 0) {
        notes.accept(rows(rejectedEarlier()) + " that it rejected cannot be tried again");
      }
    } else if (!keyed) {
      refuseOrWarn(finder, fact);
    }
  }

  private void refuseOrWarn(RunFinder finder, String fact) {
    if (finder.foundAll()) {
      throw new UsageException(
          fact
              + " from this input, and the table has changed since. Nothing was loaded; use"
              + " --resume to skip those rows, or --no-resume to load all rows");
    }
    if (finder.rowsFound >= Math.clamp(finder.load.added() / 2, 2, CONVINCING_ROWS)) {
      throw new UsageException(
          fact
              + ", and this input has only some of them. Nothing was loaded; remove those rows"
              + " from the table, or use --no-resume to load all rows");
    }
    notes.accept("warning: " + fact + " from an input that starts like this one; they stay");
  }

  /// Returns whether the table has nothing but what the resumed load put there.
  boolean resumesCreationOf(Table table) {
    return earlier != null
        && earlier.load.createdColumns() == hashOfColumns(table)
        && tableRows == added;
  }

  void reconsiderTypes() throws IOException {
    source.reconsiderTypes();
  }

  /// Notes that the table's columns come from this input.
  void created(Table table) {
    createdColumns = hashOfColumns(table);
  }

  private static long hashOfColumns(Table table) {
    Fingerprint hash = new Fingerprint();
    table.columns().forEach(c -> (c.name() + " " + c.type() + ",").chars().forEach(hash::add));
    return hash.value();
  }

  static String rows(long count) {
    return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? "row" : "rows");
  }

  @Override
  public @Nullable Object @Nullable [] next() throws IOException {
    confirm();
    if (ahead.isEmpty() && coming != null) {
      takeBatch(1);
    }
    while (ahead.isEmpty() && advance()) {
      countRow();
      if (wasAddedEarlier(index++)) {
        remember(source.position(), source.fingerprint());
      } else {
        ahead.add(read());
      }
    }
    if (ahead.isEmpty()) {
      return null;
    }
    latest = ahead.remove();
    inserting = true;
    if (latest.error != null) {
      throw latest.error;
    }
    return latest.values;
  }

  /// Nothing is read ahead while rows of an earlier load may follow.
  @Override
  public List<Object[]> peek(int count) throws IOException {
    if (ahead.isEmpty() && (earlier == null || earlierRunsPassed == earlier.starts.size())) {
      takeBatch(count);
    }
    List<Object[]> valid = new ArrayList<>();
    for (Row row : ahead) {
      if (row.error != null || valid.size() == count) {
        break;
      }
      valid.add(row.values);
    }
    return valid;
  }

  /// Moves the next batch to [#ahead], and may start to read the one after it.
  private void takeBatch(int count) throws IOException {
    Batch batch = coming;
    coming = null;
    if (batch != null) {
      awaitRows(batch);
    } else {
      batch = new Batch();
      batch.fill(count);
    }
    ahead.addAll(batch.rows);
    source.reportProgress();
    if (!exhausted && helper.mayOverlap(batch.bytes)) {
      Batch next = new Batch();
      helper.start(() -> next.fill(TableLoader.BATCH_ROWS));
      coming = next;
    }
  }

  /// The rows before an unreadable one are still loaded.
  private void awaitRows(Batch batch) throws IOException {
    try {
      helper.await();
    } catch (IOException e) {
      if (batch.rows.isEmpty()) {
        throw e;
      }
      failure = e;
    }
  }

  private void countRow() {
    if (rowsRead++ % TableLoader.BATCH_ROWS == 0) {
      source.reportProgress();
    }
  }

  private boolean advance() throws IOException {
    if (failure != null) {
      throw failure;
    }
    exhausted = exhausted || !source.advance();
    return !exhausted;
  }

  private Row read() {
    try {
      return new Row(source.position(), source.line(), source.fingerprint(), source.values(), null);
    } catch (SqlException e) {
      return new Row(source.position(), source.line(), source.fingerprint(), new Object[0], e);
    }
  }

  private boolean wasAddedEarlier(long row) {
    if (earlier == null || earlierRunsPassed == earlier.starts.size()) {
      return false;
    }
    long offset = row - earlier.starts.get(earlierRunsPassed);
    if (offset == earlier.load.runs().get(earlierRunsPassed).length() - 1) {
      earlierRunsPassed++;
    }
    return offset >= 0;
  }

  @Override
  public boolean skip(SqlException cause) {
    inserting = false;
    if (runs.size() >= RUNS_MAX) {
      remember(latest.position, latest.fingerprint);
    }
    return source.skip(latest.line, cause);
  }

  /// Counts the latest row as added, unless it was rejected.
  private void confirm() {
    if (inserting) {
      inserting = false;
      added++;
      tableRows++;
      remember(latest.position, latest.fingerprint);
    }
  }

  private void remember(long position, long fingerprint) {
    if (runs.isEmpty()) {
      firstPosition = position;
    }
    if (runs.isEmpty()
        || (position != lastPosition + 1 && runs.size() < RUNS_MAX)
        || (runs.size() == 1 && runs.getFirst().length() == CONVINCING_ROWS)) {
      runs.add(new Run(fingerprint, 1, fingerprint));
    } else {
      runs.add(runs.removeLast().plus(fingerprint));
    }
    lastPosition = position;
  }

  /// Adds the record to the batch that commits the latest rows. A second call changes nothing.
  void save(WriteBatch batch) {
    confirm();
    if (records == null) {
      return;
    }
    List<Run> all = new ArrayList<>(runs);
    if (earlier != null) {
      all.addAll(earlier.load.runs().subList(earlierRunsPassed, earlier.load.runs().size()));
    }
    batch.put(
        records,
        key,
        new UnfinishedLoad(tableRows, added, firstPosition, createdColumns, all).toBytes());
  }

  /// Deletes the record if every row was added.
  void finish() {
    if (records == null) {
      return;
    }
    if (!hasRejected()) {
      records.delete(key);
    } else if (added > 0) {
      notes.accept(
          "to add the missing rows, correct the input or the options and load it again; the "
              + rows(added)
              + " now in the table will be skipped");
    }
  }
}

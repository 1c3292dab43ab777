package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.catalog.Validity;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.row.KeptFields;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A table's compiled defaults, generated columns and index keys, and the constraints that depend
/// on one row only.
public final class RowRules {
  /// A compiled `DEFAULT` or `CHECK` expression. It must be thread-safe.
  @FunctionalInterface
  public interface Expression {
    /// Evaluates the expression on a row.
    @Nullable Object evaluate(FunctionContext context, @Nullable Object[] row);

    /// Returns whether the value may depend on a column.
    default boolean reads(int position) {
      return true;
    }

    /// Returns whether the value is known to depend on the row alone.
    default boolean isImmutable() {
      return false;
    }
  }

  /// Compiles the expressions that the catalog stores as text.
  @FunctionalInterface
  public interface Compiler {
    /// Compiles an expression that may refer to these columns.
    Expression compile(String sql, List<Column> columns);
  }

  /// Why a row is completed.
  public enum Purpose {
    INSERT,
    UPDATE,
    /// A schema change copies the row, so constraints that are `NOT VALID` do not apply.
    REWRITE
  }

  private static final Object[] NO_COLUMNS = {};

  /// The indexes other than the primary key.
  final IndexKeys[] secondary;

  /// The unique indexes that are not deferrable.
  public final IndexKeys[] immediateKeys;

  /// Null unless the table is partitioned or a partition.
  public final @Nullable PartitionKeys partitionKeys;

  /// The positions of the columns whose long values are stored in pieces.
  final int[] separable;

  final Table table;

  /// A unique index that cannot find its keys until it is rebuilt, if there is one.
  private final @Nullable Index uncheckable;

  /// The position of the time if the table has a TTL, or -1.
  public final int expiringColumn;

  private final boolean retains;

  private final Column[] columns;

  /// Each column's default or generating expression.
  private final Expression[] defaults;

  private final int[] generated;

  /// For each of those, the positions of the columns that it reads.
  private final int[][] operands;

  private final IndexKeys[] indexes;

  /// The enforced checks in order of name, which decides the one that a row is reported to violate.
  private final Check[] checks;

  private final Expression[] conditions;

  private RowRules(Table table, Schema schema, Compiler compiler, boolean onDataShard) {
    this.table = table;
    expiringColumn =
        table.series() != null && table.series().ttlSeconds() > 0 && table.series().rollUp() == null
            ? table.timeColumn()
            : -1;
    retains =
        table.series() != null && table.series().hasRetention() && table.series().rollUp() == null;
    uncheckable =
        table.indexes().stream()
            .filter(index -> index.isOutdated() && index.unique() && index.hasPositions(table))
            .findFirst()
            .orElse(null);
    columns = table.columns().toArray(Column[]::new);
    partitionKeys =
        table.isPartitioned() || table.bound() != null
            ? new PartitionKeys(table, schema.catalog().partitions(), compiler)
            : null;
    defaults = new Expression[columns.length];
    for (int i = 0; i < columns.length; i++) {
      String sql =
          columns[i].generatedSql() != null ? columns[i].generatedSql() : columns[i].defaultSql();
      sql = sql != null ? sql : schema.domainDefault(columns[i].type());
      if (sql == null || columns[i].sequenceId() != 0) {
        defaults[i] = (_, _) -> null;
      } else if (columns[i].generatedSql() != null) {
        defaults[i] = compiler.compile(sql, table.columns());
      } else {
        String text = sql;
        // A default may name a sequence, which a data shard lacks. Only `SET DEFAULT` needs one
        // there.
        defaults[i] =
            onDataShard
                ? (context, row) -> compiler.compile(text, List.of()).evaluate(context, row)
                : compiler.compile(sql, List.of());
      }
    }
    generated =
        IntStream.range(0, columns.length).filter(i -> columns[i].generatedSql() != null).toArray();
    operands =
        IntStream.of(generated)
            .mapToObj(i -> IntStream.range(0, columns.length).filter(defaults[i]::reads).toArray())
            .toArray(int[][]::new);
    separable =
        IntStream.range(0, columns.length).filter(i -> PieceWriter.isSeparable(table, i)).toArray();
    checks =
        table.checks().stream()
            .filter(check -> check.validity().enforced())
            .sorted((a, b) -> a.name().compareTo(b.name()))
            .toArray(Check[]::new);
    conditions =
        Stream.of(checks)
            .map(check -> compiler.compile(check.sql(), table.columns()))
            .toArray(Expression[]::new);
    indexes =
        table.indexes().stream()
            .map(index -> new IndexKeys(table, index, compiler))
            .toArray(IndexKeys[]::new);
    secondary = Stream.of(indexes).filter(keys -> !keys.index.primary()).toArray(IndexKeys[]::new);
    immediateKeys =
        Stream.of(indexes)
            .filter(keys -> keys.index.unique() && !keys.index.deferral().deferrable())
            .toArray(IndexKeys[]::new);
  }

  public IndexKeys keys(Index index) {
    for (IndexKeys keys : indexes) {
      if (keys.index.id() == index.id()) {
        return keys;
      }
    }
    throw new IllegalArgumentException(index.name());
  }

  /// @param cache the state of the table's space, or null if a later change has dropped it
  static RowRules of(Table table, @Nullable SpaceState cache, SqlStore store, Schema schema) {
    RowRules rules = cache == null ? null : cache.rules;
    if (rules == null || rules.table != table) {
      rules =
          new RowRules(
              table,
              schema.homeOf(table),
              store.compiler(schema.homeOf(table)),
              store.storage.role() == ShardRole.DATA_SHARD);
      if (cache != null) {
        cache.rules = rules;
      }
    }
    return rules;
  }

  /// Returns whether a generated column reads one of some columns.
  public boolean isGeneratedFrom(int column, Collection<Integer> operands) {
    return operands.stream().anyMatch(defaults[column]::reads);
  }

  /// Returns for each column whether a rule needs its value in an update of some columns, or null
  /// if the rules need whole rows.
  public boolean @Nullable [] neededByUpdate(BitSet assigned) {
    if (generated.length > 0
        || partitionKeys != null
        || table.series() != null
        || table.distribution() != null
        || table.space().columnar()
        || Stream.of(indexes).anyMatch(keys -> keys.index.unique() && keys.readsAny(assigned))) {
      return null;
    }
    boolean[] needed = new boolean[columns.length];
    for (int i = 0; i < needed.length; i++) {
      int column = i;
      needed[i] =
          assigned.get(i)
              || UserTypes.anyPart(columns[i].type(), part -> part.domain() != null)
              || Stream.of(conditions).anyMatch(check -> check.reads(column))
              || table.foreignKeys().stream().anyMatch(key -> key.columns().contains(column))
              || Stream.of(indexes).anyMatch(keys -> keys.reads(column));
    }
    return needed;
  }

  /// Fills in the columns that a stored row lacks.
  public void computeVirtual(StatementContext context, @Nullable Object[] row) {
    for (int i : generated) {
      if (columns[i].isVirtual()) {
        generate(context, row, i);
      }
    }
  }

  /// Fills in defaults and generated columns, converts the values to their columns' types and
  /// checks the row. A guard may reject it before any constraint does.
  ///
  /// @param old the row that it replaces, or null for an insert
  public void complete(
      StatementContext context,
      WriteSet rows,
      @Nullable Object @Nullable [] old,
      @Nullable Object[] row,
      @Nullable Consumer<@Nullable Object[]> guard) {
    Purpose purpose = old == null ? Purpose.INSERT : Purpose.UPDATE;
    noteZone(context);
    if (uncheckable != null) {
      throw new SqlException(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "index "
                  + Names.quote(uncheckable.name())
                  + " must be rebuilt before its table takes new rows")
          .withHint("Delete any duplicates, and run REINDEX.");
    }
    boolean hasNull = supply(context, rows, row, purpose);
    for (int i = 0; i < generated.length; i++) {
      int column = generated[i];
      if (old != null && keeps(old, row, operands[i]) && !(old[column] instanceof StreamedBytes)) {
        row[column] = old[column];
      } else {
        generate(context, row, column);
      }
    }
    if (guard != null) {
      guard.accept(row);
    }
    if (hasNull) {
      checkNulls(context, row, purpose);
    }
    for (int i = 0; i < checks.length; i++) {
      if (violates(context, i, row)) {
        throw new Violations(context, table).check(checks[i], row);
      }
    }
    if (partitionKeys != null) {
      partitionKeys.require(context, row);
    }
    if (retains) {
      requireRetained(context, old, row);
    }
  }

  /// Returns whether an update has left the same objects in some columns, which needs no comparison
  /// of their contents.
  static boolean keeps(@Nullable Object[] old, @Nullable Object[] row, int[] positions) {
    for (int position : positions) {
      if (old[position] != row[position]) {
        return false;
      }
    }
    return true;
  }

  private void noteZone(StatementContext context) {
    if (ZoneLags.apply(table)) {
      context.transaction.interrupts.zoneLags.note(table, context.zone());
    }
  }

  /// Returns the rules for stored rows that get new values in some columns. Only the checks of
  /// those columns run, since the others may depend on the time or the session.
  public Rewrite rewrite(BitSet changed) {
    return new Rewrite(changed, i -> readsAny(i, changed));
  }

  /// Like [#rewrite], as if every column had changed.
  public Rewrite rewriteAll() {
    BitSet all = new BitSet();
    all.set(0, columns.length);
    return new Rewrite(all, _ -> true);
  }

  /// Like [#rewrite], for rows of a backup, which have passed only some of the checks. A check that
  /// is not immutable is skipped: it cannot tell whether a row was valid when it was due.
  public Rewrite restore(BitSet changed, List<Check> passed) {
    return new Rewrite(
        changed,
        i -> conditions[i].isImmutable() && (readsAny(i, changed) || !passed.contains(checks[i])));
  }

  private boolean readsAny(int check, BitSet positions) {
    return positions.stream().anyMatch(conditions[check]::reads);
  }

  /// Completes the rows that a schema change copies.
  public final class Rewrite {
    private final BitSet changed;
    private final int[] due;
    private final int[] computed;

    private Rewrite(BitSet changed, IntPredicate isDue) {
      this.changed = changed;
      due =
          IntStream.range(0, checks.length)
              .filter(i -> checks[i].validity() == Validity.VALID && isDue.test(i))
              .toArray();
      computed =
          IntStream.of(generated)
              .filter(i -> columns[i].isVirtual() ? isChecked(i) : changed.get(i))
              .toArray();
    }

    private boolean isChecked(int position) {
      return columns[position].notNull()
          || IntStream.of(due).anyMatch(check -> conditions[check].reads(position));
    }

    /// Fills in defaults and converts the values. Only changed ones pass their domains' checks.
    public void supply(StatementContext context, WriteSet rows, @Nullable Object[] row) {
      for (int i = 0; i < columns.length; i++) {
        row[i] =
            changed.get(i)
                ? supplied(context, rows, i, row[i], Purpose.REWRITE)
                : Casts.assign(loaded(context, i, row[i]), columns[i].type());
      }
    }

    /// Like [#supply], and then computes the generated columns and checks the row.
    public void complete(StatementContext context, WriteSet rows, @Nullable Object[] row) {
      noteZone(context);
      supply(context, rows, row);
      for (int i : computed) {
        generate(context, row, i);
      }
      checkNulls(context, row, Purpose.REWRITE);
      for (int i : due) {
        if (violates(context, i, row)) {
          throw new Violations(context, table).existingRow(checks[i]);
        }
      }
    }
  }

  private void generate(StatementContext context, @Nullable Object[] row, int column) {
    row[column] = convert(context, defaults[column].evaluate(context, row), columns[column]);
  }

  private boolean violates(StatementContext context, int check, @Nullable Object[] row) {
    return conditions[check].evaluate(context, row) instanceof Boolean holds && !holds;
  }

  /// Fills in defaults and converts the values, and returns whether a null may be rejected.
  public boolean supply(
      StatementContext context, WriteSet rows, @Nullable Object[] row, Purpose purpose) {
    boolean hasNull = false;
    for (int i = 0; i < columns.length; i++) {
      row[i] = supplied(context, rows, i, row[i], purpose);
      hasNull |= row[i] == null && columns[i].rejectsNull();
    }
    return hasNull;
  }

  public @Nullable Object defaultOf(StatementContext context, WriteSet rows, int ordinal) {
    return supplied(context, rows, ordinal, Column.DEFAULT, Purpose.INSERT);
  }

  private @Nullable Object supplied(
      StatementContext context,
      WriteSet rows,
      int ordinal,
      @Nullable Object given,
      Purpose purpose) {
    if (given instanceof KeptFields) {
      return given;
    }
    Column column = columns[ordinal];
    if (column.sequenceId() != 0) {
      return number(context, column, given);
    }
    if (column.autoIncrement()) {
      return count(context, rows, column, given, purpose);
    }
    if (column.generatedSql() != null) {
      return null;
    }
    if (given instanceof UnreadValue) {
      return given;
    }

    return convert(
        context,
        given == Column.DEFAULT
            ? defaults[ordinal].evaluate(context, NO_COLUMNS)
            : loaded(context, ordinal, given),
        column);
  }

  /// Throws if the TTL of a time series would delete a new row of this time at once.
  public void requireUnexpired(StatementContext context, long ticks) {
    SqlStore store = context.transaction.store;
    if (SeriesTimes.toMicros(ticks, table.timeType())
        < requireNonNull(table.series()).horizon(store.clock.millis())) {
      store.features.forEach(feature -> feature.writingExpired(context, table, ticks));
    }
  }

  /// Rejects a row that retention would delete at once.
  private void requireRetained(
      StatementContext context, @Nullable Object @Nullable [] old, @Nullable Object[] row) {
    TimeSeries series = requireNonNull(table.series());
    Object time = expiringColumn < 0 ? null : row[expiringColumn];
    if (time != null && (old == null || !time.equals(old[expiringColumn]))) {
      requireUnexpired(context, SeriesTimes.ticks(time));
    }
    long bytes = 0;
    for (int i = 0; i < separable.length && series.maxBytes() > 0; i++) {
      Object value = row[separable[i]];
      bytes +=
          value instanceof byte[] || value instanceof StreamedBytes
              ? StreamedBytes.length(value)
              : 0;
    }
    if (bytes > series.maxBytes()) {
      throw new SqlException(
              SqlState.STRING_DATA_RIGHT_TRUNCATION,
              "a row of %d bytes exceeds the max_size of table %s"
                  .formatted(bytes, Names.quote(table.name())))
          .withHint("Raise max_size.");
    }
  }

  /// Loads a streamed value that its column cannot store in pieces.
  private @Nullable Object loaded(StatementContext context, int ordinal, @Nullable Object given) {
    return given instanceof StreamedBytes value
            && (columns[ordinal].type().kind() != SqlType.Kind.BYTES
                || PieceReader.isKey(table, ordinal))
        ? context.pieces().load(value)
        : given;
  }

  /// Takes a value from a column's sequence, unless one is given.
  private @Nullable Object number(StatementContext context, Column column, @Nullable Object given) {
    if (given != Column.DEFAULT) {
      return convert(context, given, column);
    }
    Sequences sequences = new Sequences(context);
    sequences.requireUsable(column);
    long next = sequences.nextForRow(column.sequenceId());
    keepPosition(context, column);
    if (column.autoIncrement()) {
      context.generatedId = next;
    }
    return convert(context, next, column);
  }

  /// A commit on another shard cannot store the position of a sequence, so it is stored ahead.
  private void keepPosition(StatementContext context, Column column) {
    if (table.distribution() != null && context.role() == ShardRole.COORDINATOR) {
      new Sequences(context).reserve(column.sequenceId());
    }
  }

  /// Rejects a change that would move a row to another shard.
  public static void requireSameSlot(
      Table from, @Nullable Object[] old, Table to, @Nullable Object[] row) {
    if (Distribution.of(from) instanceof Distribution(int before)
        && Distribution.of(to) instanceof Distribution(int after)
        && (row[after] == null
            || Values.compare(
                    requireNonNull(old[before]),
                    Casts.convert(requireNonNull(row[after]), to.columns().get(after).type()))
                != 0)) {
      throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "the distribution column "
                  + Names.quote(to.columns().get(after).name())
                  + " of a row cannot change")
          .withHint("Delete the row and insert a new one.");
    }
  }

  /// Takes a value from the table's counter, or raises the counter to a given value.
  private @Nullable Object count(
      StatementContext context,
      WriteSet rows,
      Column column,
      @Nullable Object given,
      Purpose purpose) {
    context.transaction.leaveDeputy();
    Object value = given;
    if (value == Column.DEFAULT || (value == null && purpose == Purpose.INSERT)) {
      context.generatedId =
          rows.space.lastAutoIncrement.updateAndGet(
              last -> Arithmetic.integers('+', last, 1, column.type()));
      value = context.generatedId;
      context.transaction.interrupts.sequences.advanced(0, context.generatedId);
    }
    value = convert(context, value, column);
    if (value instanceof Long id) {
      rows.space.lastAutoIncrement.accumulateAndGet(id, Math::max);
      rows.owner.saveCounters(rows);
    }
    return value;
  }

  private void checkNulls(StatementContext context, @Nullable Object[] row, Purpose purpose) {
    for (int i = 0; i < columns.length; i++) {
      if (row[i] == null && purpose == Purpose.REWRITE && columns[i].notNull()) {
        throw new Violations(context, table).existingNull(columns[i]);
      }
      if (row[i] == null && purpose != Purpose.REWRITE && columns[i].rejectsNull()) {
        throw new Violations(context, table).notNull(columns[i], row);
      }
    }
  }

  private @Nullable Object convert(
      StatementContext context, @Nullable Object value, Column column) {
    try {
      return Casts.assign(value, column.type(), context);
    } catch (SqlException e) {
      if (e.constraint() != null || e.dataType() != null) {
        throw e;
      }
      String where =
          "column " + Names.quote(column.name()) + " of table " + Names.quote(table.name());
      throw new SqlException(e.state(), where + ": " + e.reason(), e);
    }
  }
}

package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.Analyzers;
import dev.varve.sql.catalog.Ancestry;
import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Hints;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.IndexShape;
import dev.varve.sql.catalog.PartitionBound;
import dev.varve.sql.catalog.PartitionKey;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.catalog.UserCollation;
import dev.varve.sql.exec.RowExpression;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.plan.bind.SystemColumns;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.TypeName;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A table definition under construction.
final class TableDraft {
  final DdlContext ddl;
  final List<Column> columns;
  final List<Index> indexes;
  final List<Check> checks;
  final List<ForeignKey> foreignKeys;
  final int namespace;
  String name;
  @Nullable TimeSeries series;

  /// The ranges that replace the pinned ones, or null.
  @Nullable List<PinAccess.Range> pins;

  /// The distribution column's slot in a stored row, -1 for a reference table, or null.
  @Nullable Integer distribution;

  @Nullable PartitionKey partitionKey;
  @Nullable PartitionBound bound;
  Ancestry ancestry;

  final Table original;
  Space space;
  boolean columnar;
  boolean banded;
  private int slots;

  /// The changes of hints that the next [#save] applies.
  private final List<UnaryOperator<Hints>> hintChanges = new ArrayList<>();

  TableDraft(DdlContext ddl, Table table) {
    this(ddl, ddl.schema().entry(table.id()).namespace(), table);
  }

  /// Starts a table that is not in the schema yet.
  TableDraft(DdlContext ddl, int namespace, Table table) {
    this.ddl = ddl;
    this.namespace = namespace;
    original = table;
    name = table.name();
    space = table.space();
    columnar = space.columnar();
    banded = space.banded();
    slots = table.slots();
    series = table.series();
    partitionKey = table.partitionKey();
    bound = table.bound();
    ancestry = table.ancestry();
    distribution = Distributing.slotOf(table);
    columns = new ArrayList<>(table.columns());
    indexes = new ArrayList<>(table.indexes());
    checks = new ArrayList<>(table.checks());
    foreignKeys = new ArrayList<>(table.foreignKeys());
  }

  Table build() {
    return new Table(
        original.id(),
        name,
        space,
        columns,
        slots,
        indexes,
        checks,
        foreignKeys,
        series,
        Distributing.of(this),
        partitionKey,
        bound,
        ancestry.retaining(columns, checks),
        null);
  }

  Table save() {
    SeriesOptions.validate(this);
    Distributing.validate(this);
    if (partitionKey != null || bound != null) {
      new PartitionDefinitions(this).validate();
    }
    Table saved = ddl.put(namespace, build());
    Entry entry = ddl.schema().entry(saved.id());
    Hints hints = Analyzers.remember(entry.hints(), original);
    for (UnaryOperator<Hints> change : hintChanges) {
      hints = change.apply(hints);
    }
    hints = hints.retaining(saved);
    if (!hints.equals(entry.hints())) {
      ddl.editor().set(ddl.schema().with(entry.with(hints)));
    }
    if (pins != null) {
      PinAccess stored = ddl.statement().pins();
      stored.list(saved).forEach(range -> stored.set(saved, range, false));
      pins.forEach(range -> stored.set(saved, range, true));
    }
    return saved;
  }

  /// Records the options of the table or of an index that are only hints. `RESET` passes `none`.
  ///
  /// @param effective the options that are more than that
  void hint(String part, Map<String, String> options, Map<String, String> effective) {
    options.forEach((option, value) -> {
      if (!effective.containsKey(option)
          && !option.equals("oids")
          && !option.startsWith("toast.")) {
        hintChanges.add(hints -> hints.with(part, option, value.equals("none") ? null : value));
      }
    });
  }

  void changeHints(UnaryOperator<Hints> change) {
    hintChanges.add(change);
  }

  /// Records the table's own options that are only hints.
  void hint(Map<String, String> options) {
    hint(Entry.SELF, options, TableOptions.withoutHints(options));
  }

  /// Records the collation with which a column was declared, if its type does not hold it.
  void collate(Name column, TypeName type) {
    collate(
        column,
        type.collation() == null ? null : UserCollation.resolve(ddl.schema(), type.collation()));
  }

  void collate(Name column, @Nullable Collation collation) {
    boolean kept =
        collation != null
            && collation.id() == 0
            && collation.isByCodePoint()
            && !collation.equals(Collation.DEFAULT);
    String value = collation != null && kept ? collation.name() : null;
    String part = Entry.part(column(column));
    hintChanges.add(hints -> hints.with(part, Hints.COLLATION, value));
  }

  /// Chooses the layout of the next [#rewrite]. Only in a row table does the key hold the rows.
  void storeByColumn(boolean byColumn) {
    Index key = build().immediatePrimaryKey();
    if (key != null && byColumn != columnar) {
      indexes.remove(key);
      indexes.addFirst(
          key.asConstraint(
              byColumn ? Index.Role.UNIQUE : Index.Role.PRIMARY,
              Index.Origin.PRIMARY_KEY,
              key.deferral()));
    }
    columnar = byColumn;
  }

  /// Saves the table with empty spaces for its rows and indexes.
  Table saveEmpty(TableEngine engine) {
    return saveEmpty(engine, false);
  }

  Table saveEmpty(TableEngine engine, boolean restartCounter) {
    replaceSpaces(engine, restartCounter);
    return save();
  }

  /// Gives the table empty spaces for its rows and indexes.
  void replaceSpaces(TableEngine engine, boolean restartCounter) {
    long last = restartCounter ? 0 : ddl.editor().lastAutoIncrement(space);
    space = ddl.editor().newSpace(engine, columnar, banded);
    ddl.editor().replacing(original, space);
    ddl.editor().raiseAutoIncrement(space, last);
    indexes.replaceAll(
        index -> index.withSpace(index.primary() ? space : indexSpace(index.kind())));
  }

  /// Saves the table and copies its rows into the new layout. Added columns get their defaults.
  Table rewrite(TableEngine engine) {
    return rewrite(engine, Set.of(), Map.of());
  }

  /// Like [#rewrite(TableEngine)], and computes the columns at some positions from the old row.
  ///
  /// @param changed the positions of the old columns that get new values
  Table rewrite(TableEngine engine, Set<Integer> changed, Map<Integer, RowExpression> conversions) {
    BitSet fresh = new BitSet();
    fresh.set(original.columns().size(), columns.size());
    changed.forEach(fresh::set);
    if (conversions.values().stream()
        .anyMatch(each -> each.isVolatile() || !each.routines().isEmpty())) {
      // An online copy converts some rows twice.
      ddl.editor().excludeWriters();
    }
    Table table = saveEmpty(engine);
    ddl.editor()
        .copy(
            original,
            table,
            fresh,
            old -> {
              @Nullable Object[] row = Arrays.copyOf(old, columns.size());
              Arrays.fill(row, old.length, row.length, TableWriter.DEFAULT);
              conversions.forEach((i, value) -> row[i] = value.evaluate(ddl.statement(), old));
              return row;
            });
    return table;
  }

  SqlException invalid(String problem) {
    return new SqlException(
        SqlState.INVALID_TABLE_DEFINITION, "table " + Names.quote(name) + " " + problem);
  }

  int position(Name column) {
    List<String> names = columns.stream().map(Column::name).toList();
    if (!names.contains(column.text())) {
      throw error(
          SqlState.UNDEFINED_COLUMN,
          "column",
          column,
          "of relation "
              + Names.quote(name)
              + " does not exist"
              + Names.suggest(column.text(), names));
    }
    return names.indexOf(column.text());
  }

  List<Integer> positions(List<Name> names) {
    Set<Integer> positions = new LinkedHashSet<>();
    for (Name column : names) {
      if (!positions.add(position(column))) {
        throw error(SqlState.DUPLICATE_COLUMN, "column", column, "is listed twice");
      }
    }
    return List.copyOf(positions);
  }

  void change(Name column, UnaryOperator<Column> change) {
    columns.set(position(column), change.apply(columns.get(position(column))));
  }

  void requireNewColumn(Name column) {
    if (ddl.schema().isStrict() && SystemColumns.NAMES.contains(column.text())) {
      throw error(
          SqlState.DUPLICATE_COLUMN, "column name", column, "conflicts with a system column name");
    }
    if (columns.stream().anyMatch(c -> c.name().equals(column.text()))) {
      throw error(SqlState.DUPLICATE_COLUMN, "column", column, "already exists");
    }
  }

  /// Adds a nullable column without a default.
  void addColumn(Name column, SqlType type) {
    requireNewColumn(column);
    // A dropped column keeps its slot, and one byte in each row.
    if (slots >= Table.COLUMNS_MAX) {
      SqlException error =
          error(
              SqlState.TOO_MANY_COLUMNS,
              "column",
              column,
              "exceeds the limit of " + Table.COLUMNS_MAX + " columns");
      throw slots == columns.size()
          ? error
          : error.withHint(
              "Dropped columns count too. Copy the rows to a table created with (LIKE ... INCLUDING"
                  + " ALL).");
    }
    columns.add(new Column(column.text(), type, slots++));
  }

  /// Makes an inherited part also the table's own. Returns false if it was not only inherited.
  boolean declare(String part) {
    boolean inherited = ancestry.inherited().contains(part);
    ancestry = inherited ? ancestry.withInherited(part, false) : ancestry;
    return inherited;
  }

  Column column(Name column) {
    return columns.get(position(column));
  }

  /// Gives a column a valid `NOT NULL` constraint, without checking the rows.
  void requireNotNull(int position) {
    Column column = columns.get(position);
    String constraint =
        column.rejectsNull()
            ? column.notNullName()
            : new ConstraintNames(this).choose(null, List.of(column.name()), "not_null");
    columns.set(position, column.withNotNull(true, constraint));
  }

  /// Returns the text under which an expression over the columns is stored, once it is known to
  /// compile.
  String expression(Ddl.Source source) {
    return ddl.stored(
        new Ddl.Source(Identifiers.unqualify(source.text(), name), source.position()), columns);
  }

  /// Like [#expression], for one that becomes part of the table.
  String definition(Ddl.Source source) {
    String sql = expression(source);
    Privileges.requireUsage(
        this, () -> DdlContext.at(source.position(), () -> compile(sql)).namedTypes());
    return sql;
  }

  /// Checks that the caller may call the functions of an expression that is about to run.
  void requireExecute(@Nullable String sql) {
    if (sql != null && !ddl.statement().caller().isAdministrator()) {
      Privileges.requireExecute(ddl.statement(), compile(sql).routines());
    }
  }

  RowExpression compile(String sql) {
    return ddl.compile(sql, columns);
  }

  /// Compiles the condition of a clause.
  RowExpression condition(String sql, String clause) {
    RowExpression condition = compile(sql);
    if (SqlType.common(condition.type(), SqlType.BOOLEAN) == null) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH, clause + " needs a boolean, not " + condition.type());
    }
    return condition;
  }

  /// Returns whether an index contains a column or computes anything from it.
  boolean uses(Index index, int position) {
    return index.columns().contains(position)
        || index.shape().included().contains(position)
        || index.shape().texts().stream().anyMatch(sql -> reads(sql, position));
  }

  boolean reads(@Nullable String sql, int position) {
    return sql != null && compile(sql).columns().contains(position);
  }

  /// Replaces the text of checks, generated columns, the partition key, and the expressions and
  /// predicates of indexes.
  void replaceExpressions(UnaryOperator<String> change) {
    partitionKey = partitionKey == null ? null : partitionKey.map(change);
    checks.replaceAll(
        check -> new Check(check.name(), change.apply(check.sql()), check.validity()));
    columns.replaceAll(c ->
        c.generatedSql() == null
            ? c
            : c.withGeneration(c.generation(), change.apply(c.generatedSql())));
    indexes.replaceAll(index ->
        index.withShape(
            index.shape().map(e -> new IndexShape.Expression(change.apply(e.sql()), e.type()))));
  }

  /// A derived index stores large files and short-lived change records, which suit a B+Tree.
  Space indexSpace(String kind) {
    return ddl.editor()
        .newSpace(
            ddl.statement().derivedKind(kind) != null ? TableEngine.DEFAULT : space.engine(),
            false,
            space.banded() && kind.equals(Index.ORDERED));
  }

  /// Describes a column for an error message.
  String describe(Name column) {
    return "column " + Names.quote(column.text()) + " of relation " + Names.quote(name);
  }

  /// Fails, or only sends a notice if the statement has `IF [NOT] EXISTS`.
  void skipOrFail(boolean skip, SqlState state, String message, Name subject) {
    if (!skip) {
      throw new SqlException(state, message).at(subject.position());
    }
    ddl.statement().notice(Notice.of(message + ", skipping"));
  }
}

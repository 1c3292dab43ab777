package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.at;
import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.kv.EngineKind;
import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Deferral;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.catalog.Validity;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A table definition under construction. Each addition is validated.
final class TableDraft {
  private static final List<String> OPTIONS =
      List.of("engine", "auto_increment", "timeseries", "ttl", "max_size");

  final List<Column> columns;
  final List<Index> indexes;
  final List<Check> checks;
  final List<ForeignKey> foreignKeys;
  final int namespace;
  String name;
  @Nullable TimeSeries series;

  private final DdlContext ddl;
  private final Table original;
  private Space space;
  private int slots;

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
    slots = table.slots();
    series = table.series();
    columns = new ArrayList<>(table.columns());
    indexes = new ArrayList<>(table.indexes());
    checks = new ArrayList<>(table.checks());
    foreignKeys = new ArrayList<>(table.foreignKeys());
  }

  Table build() {
    return new Table(
        original.id(), name, space, columns, slots, indexes, checks, foreignKeys, series);
  }

  Table save() {
    SeriesOptions.validate(this);
    return ddl.put(namespace, build());
  }

  /// Saves the table with empty spaces for its rows and indexes.
  Table saveEmpty(EngineKind engine) {
    return saveEmpty(engine, false);
  }

  Table saveEmpty(EngineKind engine, boolean restartCounter) {
    long last = restartCounter ? 0 : ddl.editor().lastAutoIncrement(space);
    space = ddl.editor().newSpace(engine, space.columnar());
    ddl.editor().raiseAutoIncrement(space, last);
    indexes.replaceAll(
        index -> index.withSpace(index.primary() ? space : indexSpace(index.kind())));
    return save();
  }

  /// Saves the table and copies its rows into the new layout.
  Table rewrite(EngineKind engine) {
    Table table = saveEmpty(engine);
    ddl.editor().copy(original, table);
    return table;
  }

  static EngineKind engine(Map<String, String> options, EngineKind absent) {
    for (String option : options.keySet()) {
      if (!OPTIONS.contains(option)) {
        throw new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "table option "
                + Names.quote(option)
                + " is not supported"
                + Names.suggest(option, OPTIONS));
      }
    }
    return switch (options.getOrDefault("engine", absent.name()).toLowerCase(Locale.ROOT)) {
      case "btree" -> EngineKind.BTREE;
      case "lsm" -> EngineKind.LSM;
      case "rbtree" -> EngineKind.RBTREE;
      default ->
          throw new SqlException(
              SqlState.INVALID_PARAMETER_VALUE,
              "a table needs an ordered engine (btree, lsm or rbtree), not "
                  + Values.describe(options.get("engine")));
    };
  }

  void applyAutoIncrement(Map<String, String> options) {
    String next = options.get("auto_increment");
    if (next != null) {
      if (columns.stream().noneMatch(Column::autoIncrement)) {
        throw invalid("has no auto-increment column");
      }
      startAt((Long) Casts.convert(next, SqlType.BIGINT));
    }
  }

  private void startAt(long next) {
    if (next < 1) {
      throw invalid("cannot start its auto-increment values below 1");
    }
    ddl.editor().raiseAutoIncrement(space, next - 1);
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
          "does not exist in table " + Names.quote(name) + Names.suggest(column.text(), names));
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
    if (columns.stream().anyMatch(c -> c.name().equals(column.text()))) {
      throw error(SqlState.DUPLICATE_COLUMN, "column", column, "already exists");
    }
  }

  void addColumn(Name column, SqlType type, boolean notNull, boolean autoIncrement) {
    requireNewColumn(column);
    if (columns.size() == Table.COLUMNS_MAX) {
      throw error(
          SqlState.TOO_MANY_COLUMNS,
          "column",
          column,
          "exceeds the limit of " + Table.COLUMNS_MAX + " columns");
    }
    if (autoIncrement && (!type.isInteger() || columns.stream().anyMatch(Column::autoIncrement))) {
      throw invalid("can have only one auto-increment column, of an integer type")
          .at(column.position());
    }
    columns.add(
        new Column(
            column.text(), type, notNull || autoIncrement, null, autoIncrement, slots++, null));
  }

  void addColumn(Ddl.ColumnSpec spec) {
    addColumn(spec.name(), ddl.type(spec.type()), spec.notNull(), spec.autoIncrement() != null);
    if (spec.autoIncrement() != null) {
      startAt(spec.autoIncrement());
    }
    if (spec.defaultValue() != null) {
      setDefault(spec.name(), spec.defaultValue());
    }
  }

  void setDefault(Name column, Ddl.@Nullable Source source) {
    String sql = source == null ? null : ddl.functions().withPluginNotes(source.text());
    change(column, c -> c.withDefault(sql));
    if (source != null) {
      Column changed = columns.get(position(column));
      if (changed.autoIncrement()) {
        throw invalid("cannot have a default on its auto-increment column").at(source.position());
      }
      at(source.position(), () -> Optional.ofNullable(defaultValue(changed)));
    }
  }

  @Nullable Object defaultValue(Column column) {
    String sql = column.defaultSql();
    return sql == null
        ? null
        : Casts.assign(
            ddl.compile(sql, List.of()).evaluate(ddl.statement(), new Object[0]), column.type());
  }

  void addConstraint(Ddl.Constraint constraint) {
    switch (constraint) {
      case Ddl.PrimaryKey key -> {
        if (indexes.stream().anyMatch(Index::primary)) {
          throw invalid("can have only one primary key").at(key.columns().getFirst().position());
        }
        key.columns().forEach(column -> change(column, c -> c.withNotNull(true)));
        if (series == null) {
          indexes.addFirst(key(key.name(), key.columns(), Index.Role.PRIMARY).withSpace(space));
        } else {
          indexes.add(key(key.name(), key.columns(), Index.Role.UNIQUE));
        }
      }
      case Ddl.Unique key -> indexes.add(key(key.name(), key.columns(), Index.Role.UNIQUE));
      case Ddl.Check check -> {
        Set<Integer> used =
            at(check.condition().position(), () -> checkColumns(check.condition().text()));
        checks.add(
            new Check(
                constraintName(
                    check.name(), used.size() == 1 ? List.copyOf(used) : List.of(), "check"),
                ddl.functions().withPluginNotes(check.condition().text())));
      }
      case Ddl.ForeignKey key -> addForeignKey(key);
    }
  }

  /// Compiles a condition and returns the columns that it uses.
  Set<Integer> checkColumns(String sql) {
    var condition = ddl.compile(sql, columns);
    if (SqlType.common(condition.type(), SqlType.BOOLEAN) == null) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH, "CHECK needs a boolean, not " + condition.type());
    }
    return condition.columns();
  }

  private Index key(@Nullable Name given, List<Name> names, Index.Role role) {
    return index(
        given,
        names.stream().map(column -> new Ddl.IndexColumn(column, false)).toList(),
        role,
        Index.ORDERED,
        Map.of());
  }

  Index index(
      @Nullable Name given,
      List<Ddl.IndexColumn> parts,
      Index.Role role,
      String kind,
      Map<String, String> options) {
    List<Integer> positions = positions(parts.stream().map(Ddl.IndexColumn::name).toList());
    if (given != null) {
      ddl.newName(namespace, given);
    }
    String indexName =
        switch (role) {
          case PRIMARY -> constraintName(given, List.of(), "pkey");
          case UNIQUE -> constraintName(given, positions, "key");
          case PLAIN -> constraintName(given, positions, "idx");
        };
    Space entries = role == Index.Role.PRIMARY ? space : indexSpace(kind);
    Index index =
        new Index(
            entries.id(),
            indexName,
            entries,
            kind,
            role,
            positions,
            parts.stream().map(Ddl.IndexColumn::descending).toList(),
            Map.copyOf(options),
            true);
    validate(index);
    return index;
  }

  /// A derived index stores large files and short-lived change records, which suit a B+Tree.
  private Space indexSpace(String kind) {
    return ddl.editor()
        .newSpace(ddl.statement().derivedKind(kind) != null ? EngineKind.BTREE : space.engine());
  }

  void validate(Index index) {
    String problem = null;
    if (!index.isOrdered()) {
      ddl.statement().indexKind(index).validate(build(), index);
      problem =
          index.unique() || index.descending().contains(true)
              ? "only a btree index can be unique or descending"
              : null;
    } else if (!index.options().isEmpty()) {
      problem = "a btree index takes no options";
    } else if (index.columns().stream()
        .anyMatch(i -> columns.get(i).type().kind() == SqlType.Kind.VECTOR)) {
      problem = "a btree index cannot contain a vector";
    }
    if (problem != null) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, problem);
    }
  }

  private void addForeignKey(Ddl.ForeignKey spec) {
    Table parent = isSelf(spec.parent()) ? build() : ddl.lock(spec.parent());
    if (parent.series() != null) {
      throw error(
          SqlState.INVALID_FOREIGN_KEY,
          "table",
          spec.parent(),
          "is a time series, to which no foreign key can refer");
    }
    Index primary = parent.primaryKey();
    List<Integer> own = positions(spec.columns());
    List<Integer> targets =
        spec.parentColumns().isEmpty() && primary != null
            ? primary.columns()
            : new TableDraft(ddl, namespace, parent).positions(spec.parentColumns());
    Index index =
        parent.readableIndexes().stream()
            .filter(
                i ->
                    i.unique()
                        && own.size() == targets.size()
                        && Set.copyOf(i.columns()).equals(Set.copyOf(targets)))
            .findFirst()
            .orElseThrow(
                () ->
                    error(
                        SqlState.INVALID_FOREIGN_KEY,
                        "table",
                        spec.parent(),
                        "has no primary key or unique constraint that matches the foreign key"));
    List<Integer> ordered =
        index.columns().stream().map(column -> own.get(targets.indexOf(column))).toList();
    ForeignKey key =
        new ForeignKey(
            constraintName(spec.name(), own, "fkey"),
            ordered,
            parent.id(),
            index.id(),
            ForeignKey.Action.valueOf(spec.onDelete().name()),
            ForeignKey.Action.valueOf(spec.onUpdate().name()),
            false,
            List.of(),
            Deferral.NOT_DEFERRABLE,
            Validity.VALID);
    requireMatchingTypes(build(), key, parent);
    foreignKeys.add(key);
  }

  /// Returns whether a name means this table, which may not be in the schema yet.
  private boolean isSelf(Name table) {
    return table.text().equals(name)
        && (table.schema() == null
            || ddl.schema().namespace(table.schema(), table.position()).id() == namespace);
  }

  static void requireMatchingTypes(Table child, ForeignKey key, Table parent) {
    for (int i = 0; i < key.columns().size(); i++) {
      SqlType a = child.columns().get(key.columns().get(i)).type();
      SqlType b = parent.columns().get(parent.index(key.parentIndexId()).columns().get(i)).type();
      if (!a.isSame(b) && !(a.isInteger() && b.isInteger())) {
        throw new SqlException(
            SqlState.DATATYPE_MISMATCH,
            "foreign key " + Names.quote(key.name()) + " cannot refer from " + a + " to " + b);
      }
    }
  }

  List<String> constraintNames() {
    return Stream.of(
            indexes.stream().map(Index::name),
            checks.stream().map(Check::name),
            foreignKeys.stream().map(ForeignKey::name))
        .flatMap(names -> names)
        .toList();
  }

  /// Returns the given name, or makes one as PostgreSQL does.
  private String constraintName(@Nullable Name given, List<Integer> positions, String suffix) {
    List<String> taken = constraintNames();
    if (given != null) {
      if (taken.contains(given.text())) {
        throw error(SqlState.DUPLICATE_OBJECT, "constraint", given, "already exists");
      }
      return given.text();
    }
    String stem =
        name
            + positions.stream()
                .map(i -> "_" + columns.get(i).name().replace('.', '_'))
                .collect(Collectors.joining());
    String base =
        (stem.length() > 100 ? stem.substring(0, stem.offsetByCodePoints(0, 50)) : stem)
            + "_"
            + suffix;
    String candidate = base;
    for (int n = 1; taken.contains(candidate) || ddl.isTaken(namespace, candidate); n++) {
      candidate = base + n;
    }
    return candidate;
  }
}

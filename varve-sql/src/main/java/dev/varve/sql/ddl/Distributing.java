package dev.varve.sql.ddl;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.RoutineCommand.Event;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `DISTRIBUTE BY`, and the rules that let each shard enforce a table's constraints alone. They
/// also apply without a cluster, so that a schema runs the same everywhere.
final class Distributing {
  private static final String COLUMN = "distribute_by";
  private static final String REPLICATED = "replicated";
  private static final String SLOT_INDEX = "slot_index";

  static final String CONTIGUOUS = "contiguous";

  private Distributing() {}

  /// Returns whether a table gets bands if the options give it a distribution column.
  ///
  /// @param byColumn whether it is a column table other than a time series
  static boolean isContiguous(DdlContext ddl, Map<String, String> options, boolean byColumn) {
    return isContiguous(
        options,
        columnOf(options) != null && !byColumn,
        ddl.statement().role() == ShardRole.COORDINATOR);
  }

  private static boolean isContiguous(
      Map<String, String> options, boolean possible, boolean byDefault) {
    if (options.getOrDefault(CONTIGUOUS, "none").equals("none")) {
      return possible && byDefault;
    }
    boolean wanted = isOn(options, CONTIGUOUS);
    if (wanted && !possible) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "only a row table or time series with a distribution column can be contiguous");
    }
    return wanted;
  }

  /// Chooses whether an altered table has bands, and returns whether that changes.
  ///
  /// @param moves the result of [#alter]
  static boolean alterBands(
      TableDraft draft, Map<String, String> options, boolean byColumn, boolean moves) {
    draft.banded =
        isContiguous(
            options,
            draft.distribution != null && draft.distribution >= 0 && !byColumn,
            (moves || options.containsKey(CONTIGUOUS))
                ? draft.ddl.statement().role() == ShardRole.COORDINATOR
                : draft.banded);
    if (draft.banded && !draft.space.banded()) {
      dropSlotIndex(draft);
    }
    return draft.banded != draft.space.banded();
  }

  static @Nullable Integer slotOf(Table table) {
    Distribution distribution = table.distribution();
    if (distribution == null) {
      return null;
    }
    return distribution.column() < 0 ? -1 : table.columns().get(distribution.column()).slot();
  }

  static @Nullable Distribution of(TableDraft draft) {
    Integer slot = draft.distribution;
    if (slot == null || slot < 0) {
      return slot == null ? null : Distribution.REPLICATED;
    }
    int position = draft.columns.stream().map(Column::slot).toList().indexOf(slot);
    if (position < 0) {
      throw unsupported(draft.name, "needs its distribution column");
    }
    return new Distribution(position);
  }

  /// Applies the options of a new table.
  static void define(TableDraft draft, Map<String, String> options) {
    String column = columnOf(options);
    if (isOn(options, REPLICATED)) {
      if (column != null) {
        throw draft.invalid("cannot be both distributed and replicated");
      }
      draft.distribution = -1;
    } else if (column != null) {
      int position = draft.position(new Name(column, -1));
      draft.requireNotNull(position);
      draft.distribution = draft.columns.get(position).slot();
    }
    if (column == null && options.containsKey(SLOT_INDEX)) {
      throw draft.invalid("has no distribution column for a slot index");
    }
  }

  /// A dump adds the primary key of a replicated table after its rows. Until then, the table stays
  /// on one shard.
  static void awaitKey(TableDraft draft) {
    if (Objects.equals(draft.distribution, -1)
        && draft.indexes.isEmpty()
        && !draft.columnar
        && !draft.ddl.statement().settings().get(SettingTable.CHECK_FUNCTION_BODIES)) {
      draft.distribution = null;
      draft.hint(Entry.SELF, Map.of(REPLICATED, "true"), Map.of());
    }
  }

  /// Replicates a table that has waited for its new primary key, and returns whether it has.
  static boolean receivesKey(TableDraft draft) {
    boolean waited =
        draft
            .ddl
            .schema()
            .entry(draft.original.id())
            .hints()
            .of(Entry.SELF)
            .containsKey(REPLICATED);
    if (waited) {
      draft.distribution = -1;
      draft.hint(Entry.SELF, Map.of(REPLICATED, "none"), Map.of());
    }
    return waited;
  }

  /// Returns the distribution column that the options name. An empty name stands for none.
  private static @Nullable String columnOf(Map<String, String> options) {
    String column = options.get(COLUMN);
    return column == null || column.isEmpty() ? null : column;
  }

  /// Applies the options of `ALTER TABLE`, and returns whether the rows must be placed again.
  static boolean alter(TableDraft draft, Map<String, String> options) {
    if (!mentions(options)) {
      return false;
    }
    Integer before = draft.distribution;
    draft.hint(Entry.SELF, Map.of(REPLICATED, "none"), Map.of());
    define(draft, options);
    if (columnOf(options) == null && !isOn(options, REPLICATED)) {
      if (!options.containsKey(COLUMN) && before != null && before >= 0) {
        throw unsupported(draft.name, "is distributed by a column, not replicated")
            .withHint("Use DISTRIBUTE BY NONE.");
      }
      draft.distribution = null;
      if (before == null) {
        return false;
      }
    }
    Schema schema = draft.ddl.schema();
    if (schema.entry(draft.original.id()).source() != null) {
      reject(options, "a materialized view cannot be distributed");
    }
    if (draft.series != null && !draft.ddl.statement().pins().list(draft.original).isEmpty()) {
      throw unsupported(draft.name, "has pins, so it cannot be distributed");
    }
    if (Objects.equals(before, draft.distribution)) {
      return false;
    }
    for (Schema.Reference reference : schema.referencesTo(draft.original)) {
      if (draft.distribution == null
          && reference.child().distribution() != null
          && reference.child().id() != draft.original.id()) {
        throw unsupported(
                draft.name,
                "must stay on the shards of %s, which refers to it"
                    .formatted(Names.quote(reference.child().name())))
            .withHint("Drop the foreign key " + Names.quote(reference.key().name()) + " first.");
      }
    }
    dropSlotIndex(draft);
    return true;
  }

  private static void dropSlotIndex(TableDraft draft) {
    draft.indexes.removeIf(index ->
        index.columns().size() == 1
            && index.shape().texts().stream()
                .anyMatch(sql -> sql.startsWith(Distribution.FUNCTION + "(")));
  }

  /// Adds the index by which a range of slots is read. A column table scans the one column instead.
  static void addSlotIndex(TableDraft draft, Map<String, String> options) {
    boolean wanted =
        Objects.equals(options.get(SLOT_INDEX), "auto") ? !draft.banded : isOn(options, SLOT_INDEX);
    if (wanted && !draft.space.columnar()) {
      validate(draft);
      String sql =
          Distribution.FUNCTION + "(" + Parser.quote(requireNonNull(options.get(COLUMN))) + ")";
      Ddl.IndexColumn part =
          new Ddl.IndexColumn(new Name("slot", -1), new Ddl.Source(sql, 0), false, false, null);
      draft.indexes.add(
          new IndexDefinitions(draft)
              .index(
                  new Ddl.CreateIndex(
                      null,
                      false,
                      new Name(draft.name, -1),
                      List.of(part),
                      false,
                      Index.ORDERED,
                      Map.of(),
                      List.of(),
                      false,
                      null,
                      false))
              .withReady(true));
    }
  }

  private static boolean isOn(Map<String, String> options, String name) {
    return (Boolean) Casts.convert(options.getOrDefault(name, "false"), SqlType.BOOLEAN);
  }

  private static boolean mentions(Map<String, String> options) {
    return Stream.of(COLUMN, REPLICATED, SLOT_INDEX).anyMatch(options::containsKey);
  }

  /// Fails if the options say anything about distribution.
  static void reject(Map<String, String> options, String message) {
    if (mentions(options)) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, message);
    }
  }

  /// Returns the clause that recreates the distribution. The slot index is listed with the others.
  static String text(Table table) {
    Distribution distribution = Distribution.of(table);
    if (distribution == null) {
      return Distribution.isReference(table) ? " DISTRIBUTE BY REPLICATION" : "";
    }
    return " DISTRIBUTE BY ("
        + Parser.quote(table.columns().get(distribution.column()).name())
        + ") WITH ("
        + SLOT_INDEX
        + " = false"
        + (table.space().banded() ? ", " + CONTIGUOUS + " = true)" : ")");
  }

  /// Checks the columns and keys of a table.
  static void validate(TableDraft draft) {
    Distribution distribution = of(draft);
    if (distribution == null) {
      return;
    }
    if (draft.indexes.stream().anyMatch(Index::isExclusion)) {
      throw unsupported(draft.name, "cannot have an exclusion constraint");
    }
    if (distribution.column() < 0) {
      if (draft.space.columnar() || draft.indexes.stream().noneMatch(Index::primary)) {
        throw unsupported(
            draft.name,
            "is replicated, so it must be a row table with a primary key that is not deferrable");
      }
      return;
    }
    Column column = draft.columns.get(distribution.column());
    String named = "distribution column " + Names.quote(column.name());
    if (!HashSlots.accepts(column.type())) {
      throw unsupported(draft.name, "cannot have a " + named + " of type " + column.type())
          .withHint("Use an integer, numeric, text, uuid, bytea, date or timestamp column.");
    }
    if (!column.notNull() || column.generatedSql() != null) {
      throw unsupported(draft.name, "needs its " + named + " to be NOT NULL, and not generated");
    }
    Distribution before = Distribution.of(draft.original);
    if (before != null
        && Objects.equals(slotOf(draft.original), draft.distribution)
        && !HashSlots.agree(column.type(), draft.original.columns().get(before.column()).type())) {
      throw unsupported(draft.name, "cannot change the type of its " + named);
    }
    for (Index index : draft.indexes) {
      if (index.unique() && !index.columns().contains(distribution.column())) {
        throw unsupported(
            draft.name, "needs its " + named + " in the unique key " + Names.quote(index.name()));
      }
    }
  }

  /// Checks how an entry relates to distributed tables. The schema already contains it.
  static void validate(Schema schema, Entry entry) {
    if (entry.definition() instanceof Trigger trigger
        && schema.entry(trigger.relation()).definition() instanceof Table table) {
      validate(schema, schema.entry(table.id()));
    }
    if (!(entry.definition() instanceof Table table)) {
      return;
    }
    for (Table state :
        table.distribution() != null || RollUp.of(table) != null
            ? schema.catalog().timeSeries()
            : List.<Table>of()) {
      RollUp rollUp = RollUp.of(state);
      Table source = rollUp == null ? null : schema.findTable(rollUp.source());
      if (source != null && source.distribution() != null) {
        throw unsupported(source.name(), "cannot both be distributed and have a roll-up");
      }
    }
    if (table.distribution() != null) {
      schema.referencesTo(table).forEach(each -> validate(schema, each.child(), each.key(), table));
    }
    if (table.distribution() != null
        && (schema.isTemporary(entry) || entry.flags().contains(Entry.Flag.SYNCED))) {
      throw unsupported(
          table.name(), "is distributed, so it cannot be temporary or a source of sync");
    }
    for (ForeignKey key : table.foreignKeys()) {
      validate(schema, table, key, schema.table(key.parentId()));
    }
  }

  private static void validate(Schema schema, Table child, ForeignKey key, Table parent) {
    String named = "cannot have the foreign key " + Names.quote(key.name());
    Distribution own = Distribution.of(child);
    Distribution other = Distribution.of(parent);
    if (other != null) {
      // While a key is being dropped, its index may be gone already.
      int at =
          parent.indexes().stream()
              .filter(index -> index.id() == key.parentIndexId())
              .mapToInt(index -> index.columns().indexOf(other.column()))
              .findFirst()
              .orElse(-1);
      if (at < 0) {
        return;
      }
      if (own == null
          || key.columns().get(at) != own.column()
          || !HashSlots.agree(
              child.columns().get(own.column()).type(),
              parent.columns().get(other.column()).type())) {
        throw unsupported(
            child.name(), named + ", which does not join the distribution columns of both tables");
      }
    } else if (child.distribution() != null && parent.distribution() == null) {
      throw unsupported(child.name(), named + ", whose parent is on one shard only")
          .withHint("Create " + Names.quote(parent.name()) + " with DISTRIBUTE BY REPLICATION.");
    }
    for (Trigger trigger :
        own == null ? List.<Trigger>of() : schema.catalog().triggers(child.id())) {
      if (fires(key, trigger)) {
        throw unsupported(
                child.name(),
                "is distributed, so the actions of %s cannot fire its trigger %s"
                    .formatted(Names.quote(key.name()), Names.quote(trigger.name())))
            .withHint("Use ON DELETE and ON UPDATE NO ACTION, or a trigger for other events.");
      }
    }
  }

  /// Referential actions run on the shards, and triggers on the coordinator.
  private static boolean fires(ForeignKey key, Trigger trigger) {
    boolean deletes = key.onDelete() == ForeignKey.Action.CASCADE;
    boolean updates = key.onUpdate().changesRows() || (key.onDelete().changesRows() && !deletes);
    return (deletes && trigger.events().contains(Event.DELETE))
        || (updates && trigger.events().contains(Event.UPDATE));
  }

  private static SqlException unsupported(String table, String problem) {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED, "table " + Names.quote(table) + " " + problem);
  }
}

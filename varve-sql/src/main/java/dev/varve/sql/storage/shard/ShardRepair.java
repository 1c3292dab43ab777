package dev.varve.sql.storage.shard;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Isolation;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Domain;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryCodec;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.catalog.Validity;
import dev.varve.sql.shard.StoredRuns;
import dev.varve.sql.shard.Tick;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.RowRules;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.remote.Decisions;
import dev.varve.sql.storage.remote.ShardCoordinator;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.schema.SchemaEditor;
import dev.varve.sql.storage.schema.ShardSchema;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The steps that fit an outdated copy of a data shard to shard 0. An instance is one shard's copy,
/// opened as a database that nothing else uses.
///
/// @threads one at a time
public final class ShardRepair {
  private static final int BATCH_ROWS = 4096;
  private static final int BATCH_BYTES = 512 << 10;

  private record Omitted(long rows, String firstReason) {}

  private final SqlStore store;
  private final Set<String> casts = new LinkedHashSet<>();
  private final Map<String, Omitted> omitted = new LinkedHashMap<>();

  public ShardRepair(SqlStore store) {
    this.store = store;
  }

  /// Returns the shards that have the distributed tables, according to a copy of shard 0.
  public static List<Integer> shards(Store first) {
    return SlotMap.read(first).shards();
  }

  /// Returns the slots whose rows a shard holds, according to a copy of shard 0.
  public static BitSet slots(Store first, int shard) {
    SlotMap map = SlotMap.read(first);
    BitSet slots = new BitSet();
    IntStream.range(0, HashSlots.COUNT)
        .filter(slot -> map.shardOf(slot) == shard)
        .forEach(slots::set);
    return slots;
  }

  /// Ends the intents in a closed database, as a copy of shard 0 decides them.
  public static void settle(Store copy, StoredRuns runs, Store first) {
    Set<Tick> decided = Decisions.read(first).keySet();
    for (StoredIntent intent : StoredIntent.readAll(() -> copy)) {
      intent.resolve(() -> copy, runs, decided.contains(intent.id()), copy::write);
    }
  }

  private Catalog catalog() {
    return store.schema().catalog();
  }

  private void run(Consumer<StatementContext> work) {
    try (SqlTransaction transaction =
        store.begin(Isolation.READ_COMMITTED, false, new Interrupts())) {
      transaction.purpose(SqlTransaction.Purpose.MOVE);
      transaction.run(
          0,
          context -> {
            work.accept(context);
            return true;
          });
      transaction.commit();
    }
  }

  /// Passes on all rows of a table, in lists that fit in memory.
  private void forEachBatch(Table table, Consumer<List<@Nullable Object[]>> action) {
    run(context -> {
      RowCodec codec = new RowCodec();
      int[] stored = table.storedColumns();
      try (RowCursor cursor = context.reads().scan(table, stored)) {
        for (boolean more = cursor.next(); more; ) {
          List<@Nullable Object[]> rows = new ArrayList<>();
          for (int bytes = 0; more && bytes < BATCH_BYTES && rows.size() < BATCH_ROWS; ) {
            rows.add(spread(table, stored, cursor.row()));
            bytes += codec.encode(table, rows.getLast()).length;
            more = cursor.next();
          }
          action.accept(rows);
        }
      }
    });
  }

  /// Returns a row with values at some positions, and nulls elsewhere.
  private static @Nullable Object[] spread(
      Table table, int[] positions, @Nullable Object[] values) {
    @Nullable Object[] row = new Object[table.columns().size()];
    for (int i = 0; i < positions.length; i++) {
      row[positions[i]] = values[i];
    }
    return row;
  }

  /// Returns whether every distributed table that both databases know has one definition, so that
  /// [#follow] can keep its rows and indexes.
  public boolean fits(ShardRepair first) {
    return first.catalog().distributed().stream().allMatch(table -> fits(table, first.catalog()));
  }

  private boolean fits(Table table, Catalog later) {
    Entry own = catalog().find(table.id());
    return own == null
        || (Arrays.equals(
                EntryCodec.encode(own), EntryCodec.encode(requireNonNull(later.find(table.id()))))
            && table.columns().stream()
                .noneMatch(each -> isStricter(each.type(), catalog(), later)));
  }

  /// Returns whether a domain within a type has gained a valid constraint.
  private static boolean isStricter(SqlType type, Catalog earlier, Catalog later) {
    return UserTypes.anyPart(type, part -> !rules(earlier, part).containsAll(rules(later, part)));
  }

  private static List<String> rules(Catalog catalog, SqlType type) {
    List<String> rules = new ArrayList<>();
    Entry entry = catalog.find(UserTypes.id(type));
    if (entry != null && entry.definition() instanceof Domain domain) {
      domain.checks().stream()
          .filter(check -> check.validity() == Validity.VALID)
          .forEach(check -> rules.add(check.sql()));
      if (domain.notNull() != null) {
        rules.add("NOT NULL");
      }
    }
    return rules;
  }

  /// Takes over the catalog and the reference tables of shard 0, and deletes the rows of all slots
  /// except `slots`. The copy must be empty or [fit][#fits].
  public void follow(ShardRepair first, BitSet slots) {
    run(context -> ShardSchema.replace(context, first.catalog()));
    // Coordinators that have been deposed must not find a shard that still accepts them.
    store.committer.write(
        ShardCoordinator.putGeneration(
            new WriteBatch(),
            store.keyspace(SlotMap.KEYSPACE),
            ShardCoordinator.storedGeneration(first.store.storage.store())));
    BitSet others = (BitSet) slots.clone();
    others.flip(0, HashSlots.COUNT);
    for (Table table : catalog().distributed()) {
      if (Distribution.isReference(table)) {
        first.forEachBatch(
            first.store.schema().table(table.id()),
            rows -> run(context -> new RowTransfer(context).put(table, rows)));
      } else if (!others.isEmpty()) {
        run(context -> remove(new RowTransfer(context), table, others));
      }
    }
  }

  private static void remove(RowTransfer transfer, Table table, BitSet slots) {
    for (boolean more = true; more; ) {
      more = transfer.take(table, slots).more();
    }
  }

  /// Returns whether a table that an earlier catalog spread by slot now gives its rows other slots.
  public boolean isRedistributedSince(ShardRepair earlier) {
    return catalog().distributed().stream()
        .anyMatch(table -> {
          Table old = earlier.store.schema().findTable(table.id());
          Column by = distributionColumn(table);
          Column before = old == null ? null : distributionColumn(old);
          return by != null
              && before != null
              && (by.slot() != before.slot() || !by.type().equals(before.type()));
        });
  }

  private static @Nullable Column distributionColumn(Table table) {
    return Distribution.of(table) instanceof Distribution(int column)
        ? table.columns().get(column)
        : null;
  }

  /// Adds the rows of another copy that now belong to `slots`, in their tables' present form.
  ///
  /// @param whole whether to include the tables that the other copy has not spread by slot
  public void addRows(ShardRepair source, BitSet slots, boolean whole) {
    for (Table table : catalog().distributed()) {
      Table old = source.store.schema().findTable(table.id());
      if (old != null
          && Distribution.of(table) != null
          && (whole || Distribution.of(old) != null)) {
        source.forEachBatch(old, new Conversion(source.catalog(), old, table, slots)::add);
      }
    }
  }

  /// Returns a sentence for each way in which [#addRows] could not keep the rows as they were.
  public List<String> losses() {
    List<String> lines = new ArrayList<>(casts);
    omitted.forEach((table, each) ->
        lines.add(
            "%s rows of the table %s do not fit its present definition and are left out; the first: %s"
                .formatted(each.rows, table, each.firstReason)));
    return lines;
  }

  /// Stores rows of an earlier definition of a table. Columns match by their field in stored rows.
  private final class Conversion {
    private final Table old;
    private final Table table;
    private final BitSet slots;
    private final String name;

    /// For each column, its position in the old rows, or -1.
    private final int[] origins;

    /// The columns that are new, or have another type, expression or constraint of a domain.
    private final BitSet changed = new BitSet();

    Conversion(Catalog earlier, Table old, Table table, BitSet slots) {
      this.old = old;
      this.table = table;
      this.slots = slots;
      name = Names.quote(table.name());
      List<Integer> fields = old.columns().stream().map(Column::slot).toList();
      origins = table.columns().stream().mapToInt(each -> fields.indexOf(each.slot())).toArray();
      for (int i = 0; i < origins.length; i++) {
        Column column = table.columns().get(i);
        Column before = origins[i] < 0 ? null : old.columns().get(origins[i]);
        changed.set(
            i,
            before == null
                || !column.type().equals(before.type())
                || !Objects.equals(column.generatedSql(), before.generatedSql())
                || isStricter(column.type(), earlier, catalog()));
      }
    }

    /// A failed batch is halved until only the rows that cause the failure are left.
    void add(List<@Nullable Object[]> rows) {
      try {
        run(context -> {
          RowRules.Rewrite rules =
              context
                  .transaction()
                  .rows(table, context.schema())
                  .rules
                  .restore(changed, old.checks());
          rows.forEach(row -> add(context, rules, row));
        });
      } catch (SqlException e) {
        // These codes blame the row. Any other error, such as a full disk, ends the recovery.
        if (!e.code().matches("(22|23|54|P0)...|42846|42P01")) {
          throw e;
        }
        if (rows.size() == 1) {
          omitted.merge(
              name,
              new Omitted(1, e.reason()),
              (sum, _) -> new Omitted(sum.rows + 1, sum.firstReason));
        } else {
          add(rows.subList(0, rows.size() / 2));
          add(rows.subList(rows.size() / 2, rows.size()));
        }
      }
    }

    private void add(StatementContext context, RowRules.Rewrite rules, @Nullable Object[] stored) {
      int by = requireNonNull(Distribution.of(table)).column();
      Object key = origins[by] < 0 ? constant(by) : value(context, stored, by);
      if (key != null && !slots.get(HashSlots.of(key))) {
        return;
      }
      @Nullable Object[] row = new Object[origins.length];
      // A default that differs for each row cannot tell whether the row was on this shard.
      Arrays.setAll(row, i -> i == by ? key : value(context, stored, i));
      new SchemaEditor(context).store(table, rules, null, row);
    }

    private @Nullable Object constant(int position) {
      Column column = table.columns().get(position);
      return Casts.assign(column.missing(), column.type());
    }

    private @Nullable Object value(
        StatementContext context, @Nullable Object[] stored, int position) {
      Column column = table.columns().get(position);
      boolean rewritten = !table.space().equals(old.space());
      if (origins[position] < 0) {
        // Only the coordinator can draw numbers.
        boolean numbered = column.sequenceId() != 0 || column.autoIncrement();
        return column.missing() == null && rewritten && !numbered
            ? TableWriter.DEFAULT
            : constant(position);
      }
      Column before = old.columns().get(origins[position]);
      Object value = stored[origins[position]];
      if (value == null || before.type().equals(column.type())) {
        return value;
      }
      if (rewritten) {
        casts.add(
            "the column %s of the table %s has changed its type; its old values were cast, without any USING expression"
                .formatted(Names.quote(column.name()), name));
      }
      return Casts.convert(value, before.type(), column.type(), false, context);
    }
  }
}

package dev.varve.sql.ddl;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.RowSecurity;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.exec.RollUpWriter;
import dev.varve.sql.function.time.Buckets;
import dev.varve.sql.plan.bind.RollUpPlan;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Creates and alters roll-ups: materialized views with the option `continuous`.
record RollUpDefinitions(DdlContext ddl) {
  private static final Pattern TRUE = Pattern.compile("(?i)true|on|1");

  /// Returns whether the options ask for a roll-up.
  static boolean isRequested(Map<String, String> options) {
    return TRUE.matcher(
            options.getOrDefault("timescaledb.continuous", options.getOrDefault("continuous", "")))
        .matches();
  }

  /// Returns the options of the state table, and rejects those that a roll-up cannot have.
  private static Map<String, String> retention(Map<String, String> options) {
    Map<String, String> rest = TableOptions.withoutHints(options);
    rest.remove("timescaledb.materialized_only", "false");
    rest.remove("timescaledb.create_group_indexes");
    for (String option : rest.keySet()) {
      if (!List.of("ttl", "max_size", "pins", "confirm").contains(option)) {
        throw new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "a roll-up takes the options ttl and max_size, not " + Names.quote(option));
      }
    }
    return rest;
  }

  /// Adds the state table to a new view. All its buckets start as stale.
  void create(Entry view, Map<String, String> options) {
    RollUpPlan plan = RollUpPlan.of(ddl.schema(), ddl.functions(), view);
    RollUp.requireOrdinary(plan.source());
    // A dump holds a roll-up that exists, so it must load.
    if (!ddl.statement().settings().restoresDump()) {
      plan.requireFitForLateRows();
    }
    Privileges.requireOwner(ddl.statement(), ddl.schema().entry(plan.source().id()));
    if (new RowSecurity(ddl.statement().rights())
        .restricts(ddl.schema().entry(plan.source().id()))) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "a roll-up cannot apply the row-level security that its table forces on you");
    }
    // Retention must not delete rows between this snapshot and the commit without seeing the view.
    ddl.editor().lock(plan.source());
    Table finer = plan.finerState();
    if (finer != null) {
      Privileges.requireOwner(
          ddl.statement(), ddl.schema().entry(requireNonNull(RollUp.of(finer)).view()));
      ddl.editor().lockDefinition(finer);
    }
    String given = options.get("state");
    Name wanted = given == null ? null : Name.parse(given);
    int namespace = wanted == null || wanted.schema() == null ? view.namespace() : ddl.home(wanted);
    if (ddl.schema().namespace(namespace).isTemporary()) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "the state of a roll-up cannot be temporary");
    }
    String stateName = wanted == null ? freeName(view) : takeName(namespace, wanted);
    Space space = ddl.editor().newSpace(TableEngine.DEFAULT, true);
    TableDraft draft =
        new TableDraft(
            ddl,
            namespace,
            new Table(space.id(), stateName, space, List.of(), 0, List.of(), List.of(), List.of()));
    for (int i = 0; i < plan.columns().size(); i++) {
      String name =
          i == 0 ? "bucket" : i < plan.keyCount() ? "key" + i : "part" + (i - plan.keyCount() + 1);
      draft.addColumn(new Name(name, -1), plan.columns().get(i).type());
    }
    draft.addColumn(new Name("total", -1), SqlType.BOOLEAN);
    draft.addColumn(new Name("retired", -1), SqlType.BOOLEAN);
    draft.requireNotNull(0);
    Map<String, String> rest = new HashMap<>(options);
    rest.keySet().removeAll(List.of("continuous", "state", "timescaledb.continuous"));
    draft.series =
        new TimeSeries(
            draft.columns.getFirst().slot(),
            0,
            0,
            new RollUp(view.id(), plan.source().id(), finer == null ? 0 : finer.id()));
    draft.series = SeriesOptions.alter(draft, retention(rest));
    Buckets buckets = new RollUpWriter(ddl.statement(), ddl.functions(), draft.save()).buckets();
    if (finer != null) {
      requireNested(buckets, finer);
    }
  }

  private void requireNested(Buckets buckets, Table finer) {
    if (!buckets.consistsOf(
        new RollUpWriter(ddl.statement(), ddl.functions(), finer).buckets(),
        SeriesTimes.fromMicros(DateTimes.micros(ddl.statement().now()), finer.timeType()),
        SeriesTimes.fromMicros(DateTimes.MICROS_PER_DAY, finer.timeType()))) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "each bucket of a roll-up must consist of whole buckets of the roll-up that it reads");
    }
  }

  /// Drops the empty table that a dump has created under the state's name.
  private String takeName(int namespace, Name name) {
    Entry old = ddl.schema().catalog().find(new Catalog.Key(namespace, false, name.text()));
    if (old != null
        && old.kind() == EntryKind.TABLE
        && old.name().equals(name.text())
        && old.definition() instanceof Table table
        && table.series() != null
        && RollUp.of(table) == null
        && table.columns().getLast().name().equals("retired")) {
      Privileges.requireOwner(ddl.statement(), old);
      ddl.editor()
          .forEachOfAllShards(
              ddl.editor().lock(table),
              (_, _) -> {
                throw DdlContext.error(
                    SqlState.DUPLICATE_TABLE,
                    "table",
                    name,
                    "has rows, so it cannot become the state of a roll-up");
              });
      new Drops(ddl, false).drop(List.of(old));
    }
    return ddl.newName(namespace, name);
  }

  /// The suffix is random, because a dump can have both the old state table and a new one.
  private String freeName(Entry view) {
    String stem =
        view.name()
            .codePoints()
            .limit(12)
            .mapToObj(Character::toString)
            .collect(Collectors.joining());
    while (true) {
      String name = "%s_state_%04x".formatted(stem, ThreadLocalRandom.current().nextInt(1 << 16));
      if (!ddl.isTaken(view.namespace(), name)) {
        return name;
      }
    }
  }

  void setOptions(Table state, Map<String, String> options) {
    TableDraft draft = new TableDraft(ddl, ddl.editor().lockDefinition(state));
    draft.series = SeriesOptions.alter(draft, retention(options));
    draft.save();
    for (Table coarser : ddl.schema().catalog().timeSeries()) {
      RollUp link = RollUp.of(coarser);
      if (link != null && link.input() == state.id()) {
        RollUpPlan.of(ddl.schema(), ddl.functions(), ddl.schema().entry(link.view()))
            .requireFitForLateRows();
      }
    }
  }
}

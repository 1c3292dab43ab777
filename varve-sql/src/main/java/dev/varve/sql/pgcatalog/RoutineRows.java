package dev.varve.sql.pgcatalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Deferral;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EventTrigger;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.function.BuiltinRoutines;
import dev.varve.sql.function.RoutineText;
import dev.varve.sql.plan.typing.Polymorphism;
import dev.varve.sql.syntax.RoutineCommand.Event;
import dev.varve.sql.syntax.RoutineCommand.Mode;
import dev.varve.sql.syntax.RoutineCommand.Timing;
import dev.varve.sql.type.PseudoType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The rows of `pg_proc`, `pg_aggregate`, `pg_trigger` and `pg_language` for what users write.
final class RoutineRows {
  private static final Map<String, Long> LANGUAGES =
      Map.of("internal", 12L, "sql", 14L, "plpgsql", 13_998L);

  /// The identifiers that PostgreSQL gives the built-in trigger functions.
  private static final Map<String, Long> TRIGGER_FUNCTIONS =
      Map.of(
          "suppress_redundant_updates_trigger",
          1291L,
          "tsvector_update_trigger",
          3752L,
          "tsvector_update_trigger_column",
          3753L);

  private RoutineRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.perEntry("pg_event_trigger", RoutineRows::eventTrigger);
    catalog.fixed(
        "pg_language",
        rows ->
            rows.add(
                "oid lanname lanowner lanispl lanpltrusted",
                LANGUAGES.get("plpgsql"),
                "plpgsql",
                PgRoles.DEFAULT,
                true,
                true));
    catalog.fixed(
        "pg_proc",
        rows ->
            TRIGGER_FUNCTIONS.forEach(
                (name, oid) ->
                    rows.add(
                        "oid proname pronamespace proowner prolang prosrc prorettype proargtypes",
                        oid,
                        name,
                        Oids.of(Namespace.PG_CATALOG.id()),
                        PgRoles.DEFAULT,
                        LANGUAGES.get("internal"),
                        name,
                        Routine.oid(PseudoType.TRIGGER),
                        List.of())));
    catalog.perEntry("pg_proc", RoutineRows::routine);
    catalog.perEntry("pg_aggregate", RoutineRows::aggregate);
    catalog.perEntry("pg_trigger", RoutineRows::trigger);
  }

  private static String letter(String word) {
    return word.substring(0, 1).toLowerCase(Locale.ROOT);
  }

  private static List<Long> types(List<Routine.Parameter> parameters) {
    return parameters.stream().map(each -> (long) Routine.oid(each.type())).toList();
  }

  private static void routine(Rows rows, Entry entry) {
    if (!(entry.definition() instanceof Routine routine)) {
      return;
    }
    Routine.Options options = routine.options();
    SystemRow row =
        rows.add(
            "oid proname pronamespace proowner proacl prolang prokind prorettype proretset",
            Oids.of(entry),
            routine.name(),
            Oids.of(entry.namespace()),
            PgRoles.owner(entry),
            PgRoles.acl(entry),
            LANGUAGES.get(routine.language()),
            letter(routine.routineKind().name()),
            Routine.oid(routine.result()),
            routine.returnsSet());
    row.set("procost", options.cost())
        .set("prorows", options.rows())
        .set("prosecdef", options.securityDefiner())
        .set("proleakproof", options.leakproof())
        .set("proisstrict", options.strict())
        .set("provolatile", letter(options.volatility().name()))
        .set("proparallel", letter(options.parallel()));
    if (!options.settings().isEmpty()) {
      row.set(
          "proconfig",
          options.settings().entrySet().stream()
              .map(each -> each.getKey() + "=" + each.getValue())
              .toList());
    }
    switch (routine.body()) {
      case Routine.Source source -> row.set("prosrc", source.text());
      case Routine.Statements sql ->
          row.set(
              "prosqlbody",
              sql.statements().stream().map(StoredQuery::sql).collect(Collectors.joining("; ")));
      case Routine.Fold _ -> row.set("prosrc", "aggregate_dummy");
    }
    parameters(rows, row, routine);
  }

  private static void parameters(Rows rows, SystemRow row, Routine routine) {
    List<Routine.Parameter> all = routine.parameters();
    List<Routine.Parameter> optional = all.stream().filter(each -> each.initial() != null).toList();
    row.set("pronargs", routine.inputs().size())
        .set("proargtypes", types(routine.inputs()))
        .set("pronargdefaults", optional.size());
    if (all.stream().anyMatch(each -> each.mode() != Mode.IN)) {
      row.set("proallargtypes", types(all))
          .set(
              "proargmodes",
              all.stream()
                  .map(each -> each.mode() == Mode.INOUT ? "b" : letter(each.mode().name()))
                  .toList());
    }
    if (all.stream().anyMatch(each -> !each.name().isEmpty())) {
      row.set("proargnames", all.stream().map(Routine.Parameter::name).toList());
    }
    all.stream()
        .filter(each -> each.mode() == Mode.VARIADIC)
        .forEach(each -> row.set("provariadic", Routine.oid(Polymorphism.elementOf(each.type()))));
    if (!optional.isEmpty() && rows.needs("proargdefaults")) {
      RoutineText text = new RoutineText(rows.schema(), rows.context().deparser(false));
      row.set(
          "proargdefaults", optional.stream().map(text::initial).collect(Collectors.joining(", ")));
    }
  }

  private static long oid(Routine.@Nullable Callee function) {
    if (function == null || function.id() != 0) {
      return function == null ? 0 : Oids.of(function.id());
    }
    return BuiltinRoutines.named(function.builtIn()).stream()
        .map(BuiltinRoutines.Routine::oid)
        .findFirst()
        .orElse(TRIGGER_FUNCTIONS.getOrDefault(function.builtIn(), 0L));
  }

  private static void aggregate(Rows rows, Entry entry) {
    if (entry.definition() instanceof Routine routine
        && routine.body() instanceof Routine.Fold fold) {
      rows.add(
          "aggfnoid aggtransfn aggfinalfn aggfinalextra aggtranstype agginitval",
          Oids.of(entry),
          oid(fold.step()),
          oid(fold.finish()),
          fold.extra(),
          Routine.oid(fold.state()),
          fold.initial());
    }
  }

  private static void trigger(Rows rows, Entry entry) {
    if (!(entry.definition() instanceof Trigger trigger)) {
      return;
    }
    int type =
        (trigger.forEachRow() ? 1 : 0)
            | (trigger.timing() == Timing.BEFORE ? 2 : 0)
            | (trigger.timing() == Timing.INSTEAD_OF ? 64 : 0);
    for (Event event : trigger.events()) {
      type |=
          switch (event) {
            case INSERT -> 4;
            case DELETE -> 8;
            case UPDATE -> 16;
            case TRUNCATE -> 32;
          };
    }
    Definition relation = rows.schema().entry(trigger.relation()).definition();
    List<Integer> slots = relation.columns().stream().map(Column::slot).toList();
    Deferral deferral = trigger.constraint();
    Trigger origin = rows.schema().catalog().origin(trigger);
    rows.add(
            "oid tgrelid tgname tgfoid tgtype tgenabled tgoldtable tgnewtable",
            Oids.of(entry),
            Oids.of(trigger.relation()),
            trigger.name(),
            oid(trigger.function()),
            type,
            trigger.firing().name().substring(0, 1),
            trigger.oldTable(),
            trigger.newTable())
        .set("tgparentid", origin == null ? 0 : Oids.of(origin.id()))
        .set("tgconstrrelid", trigger.referenced() == 0 ? 0 : Oids.of(trigger.referenced()))
        .set("tgdeferrable", deferral != null && deferral.deferrable())
        .set("tginitdeferred", deferral == Deferral.DEFERRED)
        .set(
            "tgattr",
            trigger.slots().stream()
                .map(slot -> Oids.attnum(relation, slots.indexOf(slot)))
                .toList())
        .set("tgnargs", trigger.arguments().size())
        .set(
            "tgargs",
            trigger.arguments().stream()
                .map(each -> each + "\0")
                .collect(Collectors.joining())
                .getBytes(UTF_8))
        .set("tgqual", trigger.when() == null ? null : trigger.when().text());
  }

  private static void eventTrigger(Rows rows, Entry entry) {
    if (entry.definition() instanceof EventTrigger trigger) {
      rows.add(
          "oid evtname evtevent evtowner evtfoid evtenabled evttags",
          Oids.of(entry),
          trigger.name(),
          EventTrigger.EVENT,
          PgRoles.owner(entry),
          Oids.of(trigger.function()),
          trigger.enabling().name().substring(0, 1),
          trigger.tags().isEmpty() ? null : trigger.tags());
    }
  }
}

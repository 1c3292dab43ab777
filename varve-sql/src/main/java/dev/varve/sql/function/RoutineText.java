package dev.varve.sql.function;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Deferral;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.QueryText;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SqlText;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.syntax.RoutineCommand.Event;
import dev.varve.sql.syntax.RoutineCommand.Kind;
import dev.varve.sql.syntax.RoutineCommand.Mode;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.RoutineType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the definitions of routines and triggers, for `pg_get_functiondef` and its relatives.
public record RoutineText(Schema schema, SqlText text) {
  public static void addTo(Builtins table) {
    add(table, "pg_get_functiondef", RoutineText::definition, null);
    add(
        table,
        "pg_get_function_arguments",
        (t, r) -> t.parameters(r, true),
        RoutineText::builtInParameters);
    add(
        table,
        "pg_get_function_identity_arguments",
        (t, r) -> t.parameters(r, false),
        RoutineText::builtInParameters);
    add(table, "pg_get_function_result", RoutineText::result, RoutineText::builtInResult);
    add(table, "pg_get_function_sqlbody", RoutineText::statements, null);
    table.add(
        "pg_get_function_arg_default(bigint, bigint) text", RoutineText::argumentDefault, STABLE);
    table.add(
        "pg_get_triggerdef(bigint, boolean?) text",
        a -> {
          boolean pretty = a.count() > 1 && (Boolean) a.get(1);
          return find(a.context().schema(), a.integer(0)) instanceof Trigger trigger
              ? of(a, pretty).trigger(trigger, pretty)
              : null;
        },
        STABLE);
    table.add("pg_trigger_depth() integer", a -> (long) a.context().triggerDepth(), STABLE);
  }

  private static void add(
      Builtins table,
      String name,
      BiFunction<RoutineText, Routine, @Nullable String> own,
      @Nullable BiFunction<RoutineText, BuiltinRoutines.Routine, String> builtIn) {
    table.add(
        name + "(bigint) text",
        a -> {
          if (find(a.context().schema(), a.integer(0)) instanceof Routine routine) {
            return own.apply(of(a, false), routine);
          }
          BuiltinRoutines.Routine known =
              builtIn == null ? null : BuiltinRoutines.find(a.integer(0));
          return builtIn == null || known == null ? null : builtIn.apply(of(a, false), known);
        },
        STABLE);
  }

  private static RoutineText of(Arguments a, boolean pretty) {
    return new RoutineText(a.context().schema(), a.context().deparser(pretty));
  }

  /// Returns what the entry with an object identifier defines, or null.
  static @Nullable Definition find(Schema schema, long oid) {
    Entry entry = schema.catalog().find(Oids.id(oid));
    return entry != null && Oids.of(entry) == oid && schema.isVisible(entry)
        ? entry.definition()
        : null;
  }

  private static @Nullable String argumentDefault(Arguments a) {
    return find(a.context().schema(), a.integer(0)) instanceof Routine routine
            && a.integer(1) >= 1
            && a.integer(1) <= routine.parameters().size()
        ? of(a, false).initial(routine.parameters().get((int) a.integer(1) - 1))
        : null;
  }

  private String type(long oid) {
    return requireNonNullElse(new CatalogNames(schema).typeName(oid, -2), "???");
  }

  private String type(SqlType type) {
    return type.definition() instanceof PseudoType
        ? type.name()
        : type.equals(RoutineType.VOID) ? "void" : type(Routine.oid(type));
  }

  private String builtInParameters(BuiltinRoutines.Routine routine) {
    return routine.parameters().stream().map(this::type).collect(Collectors.joining(", "));
  }

  private String builtInResult(BuiltinRoutines.Routine routine) {
    ScalarFunction function = routine.function();
    if (function != null && function.body() instanceof TableFunction table) {
      return "SETOF "
          + (table.shape() == TableFunction.Shape.VALUES
              ? type(BuiltinRoutines.typeOid(function.result()))
              : "record");
    }
    return function == null ? "internal" : type(BuiltinRoutines.typeOid(function.result()));
  }

  /// Returns a parameter's default, or null.
  public @Nullable String initial(Routine.Parameter parameter) {
    StoredQuery initial = parameter.initial();
    SqlType target =
        parameter.type().definition() instanceof PseudoType ? SqlType.NULL : parameter.type();
    return initial == null
        ? null
        : text.value(QueryText.of(schema.forStoredText(), initial), List.of(), target);
  }

  private String parameters(Routine routine, boolean defaults) {
    StringJoiner list = new StringJoiner(", ");
    for (Routine.Parameter each : routine.parameters()) {
      if (each.mode() != Mode.TABLE) {
        String mode =
            each.mode() == Mode.IN && routine.routineKind() != Kind.PROCEDURE
                ? ""
                : each.mode() + " ";
        list.add(
            mode
                + named(each)
                + (defaults && each.initial() != null ? " DEFAULT " + initial(each) : ""));
      }
    }
    return list.toString();
  }

  private String named(Routine.Parameter parameter) {
    return (parameter.name().isEmpty() ? "" : text.name(parameter.name()) + " ")
        + type(parameter.type());
  }

  private @Nullable String result(Routine routine) {
    if (routine.parameters().stream().anyMatch(each -> each.mode() == Mode.TABLE)) {
      return routine.outputs().stream()
          .map(this::named)
          .collect(Collectors.joining(", ", "TABLE(", ")"));
    }
    return routine.routineKind() == Kind.PROCEDURE
        ? null
        : (routine.returnsSet() ? "SETOF " : "") + type(routine.result());
  }

  private @Nullable String statements(Routine routine) {
    if (!(routine.body() instanceof Routine.Statements body)) {
      return null;
    }
    List<String> names = routine.inputs().stream().map(Routine.Parameter::name).toList();
    List<SqlType> types = routine.inputs().stream().map(Routine.Parameter::type).toList();
    Stream<String> texts =
        body.statements().stream()
            .map(each -> text.statement(each, routine.name(), names, types, !body.atomic()));
    return body.atomic()
        ? texts
            .map(each -> " " + each + ";\n")
            .collect(Collectors.joining("", "BEGIN ATOMIC\n", "END"))
        : "RETURN " + texts.collect(Collectors.joining());
  }

  private String definition(Routine routine) {
    if (routine.routineKind() == Kind.AGGREGATE) {
      throw new SqlException(
          SqlState.WRONG_OBJECT_TYPE, Names.quote(routine.name()) + " is an aggregate function");
    }
    StringBuilder out = new StringBuilder("CREATE OR REPLACE " + routine.routineKind() + " ");
    out.append(qualified(schema.entry(routine.id())))
        .append('(')
        .append(parameters(routine, true))
        .append(")\n");
    out.append(routine.routineKind() == Kind.FUNCTION ? " RETURNS " + result(routine) + "\n" : "");
    out.append(" LANGUAGE ").append(routine.language()).append('\n').append(properties(routine));
    routine
        .options()
        .settings()
        .forEach(
            (name, value) -> {
              List<String> values =
                  name.equals(SettingTable.SEARCH_PATH.name()) && !value.isEmpty()
                      ? Identifiers.split(value, ',')
                      : List.of(value);
              out.append(" SET ")
                  .append(text.name(name))
                  .append(" TO ")
                  .append(literals(values))
                  .append('\n');
            });
    if (!(routine.body() instanceof Routine.Source source)) {
      return out + statements(routine) + "\n";
    }
    String tag = "$" + routine.routineKind().name().toLowerCase(Locale.ROOT);
    while (source.text().contains(tag)) {
      tag += "x";
    }
    return out + "AS " + tag + "$" + source.text() + tag + "$\n";
  }

  private static String properties(Routine routine) {
    Routine.Options options = routine.options();
    String line =
        (options.volatility() == Routine.Volatility.VOLATILE ? "" : " " + options.volatility())
            + (options.parallel().equals("unsafe")
                ? ""
                : " PARALLEL " + options.parallel().toUpperCase(Locale.ROOT))
            + (options.strict() ? " STRICT" : "")
            + (options.securityDefiner() ? " SECURITY DEFINER" : "")
            + (options.leakproof() ? " LEAKPROOF" : "")
            + (options.cost() == 100 ? "" : " COST " + Values.toText(options.cost()))
            + (options.rows() == 0 || options.rows() == 1000
                ? ""
                : " ROWS " + Values.toText(options.rows()));
    return line.isEmpty() ? "" : line + "\n";
  }

  private static String literals(List<String> values) {
    return values.stream()
        .map(value -> "'" + value.replace("'", "''") + "'")
        .collect(Collectors.joining(", "));
  }

  private String qualified(Entry entry) {
    Namespace home = schema.namespace(entry);
    return (home.isTemporary() ? Namespace.TEMPORARY : text.name(home.name()))
        + "."
        + text.name(entry.name());
  }

  private String trigger(Trigger trigger, boolean pretty) {
    Entry relation = schema.entry(trigger.relation());
    Deferral deferral = trigger.constraint();
    StringBuilder out =
        new StringBuilder(deferral == null ? "CREATE TRIGGER " : "CREATE CONSTRAINT TRIGGER ");
    out.append(text.name(trigger.name()))
        .append(' ')
        .append(trigger.timing().name().replace('_', ' '))
        .append(' ');
    out.append(
        Stream.of(Event.values())
            .filter(trigger.events()::contains)
            .map(event -> event(trigger, event))
            .collect(Collectors.joining(" OR ")));
    out.append(" ON ").append(pretty ? schema.displayName(relation) : qualified(relation));
    out.append(
        trigger.referenced() == 0
            ? ""
            : " FROM " + schema.displayName(schema.entry(trigger.referenced())));
    if (deferral != null) {
      out.append(deferral.deferrable() ? "" : " NOT")
          .append(" DEFERRABLE INITIALLY ")
          .append(deferral == Deferral.DEFERRED ? "DEFERRED" : "IMMEDIATE");
    }
    out.append(trigger.oldTable() == null && trigger.newTable() == null ? "" : " REFERENCING");
    out.append(trigger.oldTable() == null ? "" : " OLD TABLE AS " + text.name(trigger.oldTable()));
    out.append(trigger.newTable() == null ? "" : " NEW TABLE AS " + text.name(trigger.newTable()));
    out.append(trigger.forEachRow() ? " FOR EACH ROW" : " FOR EACH STATEMENT");
    if (trigger.when() != null) {
      SqlType row = UserTypes.of(relation.definition());
      out.append(" WHEN (")
          .append(
              text.statement(
                  trigger.when().query(), "", List.of("old", "new"), List.of(row, row), true))
          .append(')');
    }
    Routine.Callee function = trigger.function();
    return out
        + " EXECUTE FUNCTION "
        + (function.id() == 0
            ? function.builtIn()
            : schema.displayName(schema.entry(function.id())))
        + "("
        + literals(trigger.arguments())
        + ")";
  }

  private String event(Trigger trigger, Event event) {
    if (event != Event.UPDATE || trigger.slots().isEmpty()) {
      return event.name();
    }
    List<Column> columns = schema.entry(trigger.relation()).definition().columns();
    return trigger.slots().stream()
        .flatMap(slot -> columns.stream().filter(column -> column.slot() == slot))
        .map(column -> text.name(column.name()))
        .collect(Collectors.joining(", ", "UPDATE OF ", ""));
  }
}

package dev.varve.sync.base;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sync.protocol.Address;
import dev.varve.sync.protocol.Layout;
import dev.varve.sync.protocol.RowFormat;
import dev.varve.sync.protocol.Shape;
import dev.varve.sync.protocol.SqlNames;
import dev.varve.sync.tables.OrderedRows;
import dev.varve.sync.tables.Statements;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rows of a base's table that one device may receive: a row of `varve_sync.publications`.
///
/// @param condition SQL in which `$1` is the device's name
/// @param meaning what the condition's names stood for when it was published
record Publication(Address address, String condition, String meaning) {
  private static final String TABLE = "publications";

  /// Runs `sync_publish`. Without a condition, the table is filtered by its column `device`.
  static void publish(
      Statements statements,
      FunctionRegistry functions,
      String user,
      Address address,
      @Nullable String given) {
    new Registry(statements).enrol(user);
    boolean perDevice = table(address, statements.schema()).columnIndex(Shape.DEVICE) >= 0;
    if (given == null && !perDevice) {
      throw new SqlException(
              SqlState.INVALID_PARAMETER_VALUE,
              address.name() + " has no column \"device\", so sync_publish needs a condition")
          .withHint("Add one such as 'robot = $1', or 'true' to send every row.");
    }
    String condition = Objects.requireNonNullElse(given, "device::text = $1");
    var _ = Parser.parseExpression(condition);
    Publication draft = new Publication(address, condition, "");
    String meaning =
        draft.asOwner(
            statements,
            context -> {
              String found = draft.meaning(context, functions);
              var _ = draft.rows(context, functions).scan(null, 1, (_, _) -> false);
              return found;
            });
    statements.administer(
        """
        INSERT INTO varve_sync.publications VALUES (%s) ON CONFLICT (device, table_name) DO UPDATE SET
          user_name = excluded.user_name, condition = excluded.condition, meaning = excluded.meaning\
        """
            .formatted(
                Stream.of(user, address.device(), address.name(), condition, meaning)
                    .map(SqlNames::literal)
                    .collect(joining(", "))));
  }

  /// Reads a publication, and throws unless the caller may receive it.
  static Publication authorized(Statements statements, Address address) {
    StatementContext caller = statements.caller();
    String user = caller.caller().user();
    Object[] key = {address.device(), address.name()};
    @Nullable Object[] row =
        SqlNames.find(caller.schema(), Registry.SCHEMA, TABLE) == null
            ? null
            : caller.reads().get(Registry.table(caller, TABLE), key, new int[] {0, 3, 4});
    if (row == null
        || !(caller.caller().isAdministrator()
            || (user.equals(row[0]) && Registry.isMember(caller.rights(), user)))) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "user %s may not receive %s as the device %s; an administrator of the base can run SELECT sync_publish(%s)"
              .formatted(
                  Names.quote(user),
                  address.name(),
                  Names.quote(address.device()),
                  Stream.of(user, address.device(), address.name())
                      .map(Registry::quoted)
                      .collect(joining(", "))));
    }
    return new Publication(
        address, (String) requireNonNull(row[1]), (String) requireNonNull(row[2]));
  }

  private static Table table(Address address, Schema schema) {
    Table table = address.find(schema);
    if (table == null) {
      throw new SqlException(SqlState.UNDEFINED_TABLE, "the base has no table " + address.name());
    }
    return table;
  }

  /// Runs a statement as the table's owner, with formats that the device cannot choose.
  <T> T asOwner(Statements statements, Function<StatementContext, T> statement) {
    Schema schema = statements.schema();
    return statements.as(
        schema.entry(table(address, schema).id()).grants().owner(),
        () -> {
          Settings settings = statements.caller().settings();
          settings.set("TimeZone", "UTC", true);
          settings.set("DateStyle", "ISO, MDY", true);
          settings.set("IntervalStyle", "postgres", true);
          settings.set("extra_float_digits", "1", true);
          settings.set("bytea_output", "hex", true);
          return statements.run(statement);
        });
  }

  OrderedRows rows(StatementContext context, FunctionRegistry functions) {
    Table table = table(address, context.schema());
    RowFormat format = new RowFormat(Layout.of(table), context.schema());
    return new OrderedRows(context, functions, table, format, condition, address.device());
  }

  /// Throws if a name in the condition has come to mean something else. After a column of a
  /// subquery's table is renamed, its name could otherwise match the outer table, and select every
  /// row.
  void requireSameMeaning(StatementContext context, FunctionRegistry functions) {
    String found;
    try {
      found = meaning(context, functions);
    } catch (SqlException e) {
      if (!e.code().startsWith("42")) {
        throw e;
      }
      found = null;
    }
    if (!meaning.equals(found)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "the owner of %s, or something that its condition names, has changed on the base; run sync_publish again there"
              .formatted(address.name()));
    }
  }

  private String meaning(StatementContext context, FunctionRegistry functions) {
    Schema schema = context.schema();
    Set<String> parts = new TreeSet<>();
    for (StoredQuery.Binding binding :
        binder(context, functions).resolve(query(schema)).bindings()) {
      if (binding.id() != 0) {
        Entry entry = schema.entry(binding.id());
        String name = Shape.name(schema.namespace(entry).name(), entry.name());
        String owner = entry.grants().owner();
        parts.add(
            owner == null || context.rights().isSuperuser(owner)
                ? name
                : name + " of " + Parser.quote(owner));
        binding.columns().stream()
            .filter(StoredQuery.BoundColumn::used)
            .forEach(column -> parts.add(name + "." + Parser.quote(column.name())));
      }
    }
    return String.join(", ", parts);
  }

  private String query(Schema schema) {
    return "SELECT 1" + OrderedRows.from(schema, table(address, schema), condition);
  }

  private static Binder binder(StatementContext context, FunctionRegistry functions) {
    String reader = context.caller().isAdministrator() ? null : context.caller().user();
    return new Binder(context.schema(), functions, List.of(SqlType.TEXT), reader).within(context);
  }

  /// Returns the tables on which the device's rows depend, or none if they may depend on more.
  List<Table> sources(StatementContext context, FunctionRegistry functions) {
    Binder binder = binder(context, functions);
    binder.applyPolicies(context);
    Command bound = binder.bind(Parser.parse(query(context.schema())).statement());
    List<Table> tables = new ArrayList<>(List.of(table(address, context.schema())));
    return !binder.callsRoutines() && readsOnlyTables(bound.source(), tables) ? tables : List.of();
  }

  /// Collects the tables of a plan. Returns false if it may depend on more, such as the time.
  private static boolean readsOnlyTables(Rel plan, List<Table> tables) {
    if (plan instanceof Rel.Scan scan) {
      tables.add(scan.table());
    } else if (Rels.inputs(plan).isEmpty() && !(plan instanceof Rel.Rows)) {
      return false;
    }
    Predicate<Scalar> varies =
        part ->
            switch (part) {
              case Scalar.Call call -> !call.function().deterministic();
              case Subquery subquery -> !readsOnlyTables(subquery.logical(), tables);
              default -> false;
            };
    return Rels.expressions(plan).stream().noneMatch(each -> Scalars.any(each, varies))
        && Rels.inputs(plan).stream().allMatch(input -> readsOnlyTables(input, tables));
  }

  /// Records how far the device has got.
  void report(Statements statements, long lagMillis, long rejected) {
    var _ =
        statements.runAs(
            null,
            context -> {
              DevicePosition row =
                  new DevicePosition(context, address.device(), address.name(), TABLE);
              if (row.exists()) {
                row.set("rejected", rejected);
                row.set("complete_at", context.now().minusMillis(lagMillis));
                row.save();
              }
              return row;
            });
  }
}

package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.EngineKind;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The read-only tables that describe the schema.
public final class InformationSchema {
  /// The start of each table's name.
  public static final String PREFIX = "information_schema.";

  /// The name of the only catalog.
  public static final String CATALOG = Parser.DATABASE;

  private static final String TABLE = "table_catalog table_schema table_name ";
  private static final String CONSTRAINT = "constraint_catalog constraint_schema constraint_name ";

  private record Source(Table table, Consumer<InformationSchema> fill) {}

  private static final Map<String, Source> DEFINITIONS = new TreeMap<>();

  static {
    define("schemata", "catalog_name schema_name", InformationSchema::schemata);
    define("tables", TABLE + "table_type engine", InformationSchema::tables);
    define(
        "views",
        TABLE + "view_definition",
        rows ->
            rows.schema
                .views()
                .forEach(v -> rows.add(v, v.name(), QueryText.of(rows.schema, v.query()))));
    define(
        "columns",
        TABLE
            + "column_name #ordinal_position column_default is_nullable data_type"
            + " #character_maximum_length #numeric_precision #numeric_scale is_identity"
            + " column_type udt_schema udt_name domain_schema domain_name"
            + " identity_generation identity_start identity_increment identity_maximum"
            + " identity_minimum identity_cycle is_generated generation_expression",
        InformationSchema::columns);
    define(
        "indexes",
        TABLE + "index_name index_kind column_names is_unique is_primary is_ready",
        InformationSchema::indexes);
    define(
        "table_constraints",
        CONSTRAINT
            + TABLE
            + "constraint_type is_deferrable initially_deferred enforced nulls_distinct",
        InformationSchema::constraints);
    define(
        "key_column_usage",
        CONSTRAINT + TABLE + "column_name #ordinal_position #position_in_unique_constraint",
        InformationSchema::keyColumns);
    define(
        "referential_constraints",
        CONSTRAINT
            + "unique_constraint_catalog unique_constraint_schema unique_constraint_name"
            + " update_rule delete_rule match_option",
        InformationSchema::references);
    define(
        "sequences",
        "sequence_catalog sequence_schema sequence_name data_type #numeric_precision"
            + " #numeric_precision_radix #numeric_scale start_value minimum_value maximum_value"
            + " increment cycle_option",
        InformationSchema::sequences);
    define("check_constraints", CONSTRAINT + "check_clause", InformationSchema::checks);
  }

  private final Schema schema;
  private final List<Table> tables;
  private final List<Object[]> rows = new ArrayList<>();

  private InformationSchema(Schema schema) {
    this.schema = schema;
    tables =
        schema.tables().stream()
            .filter(t -> schema.entry(t.id()).kind() == EntryKind.TABLE)
            .sorted(Comparator.comparing(Table::name))
            .toList();
  }

  /// Columns are text, or integers if marked with `#`.
  private static void define(String name, String header, Consumer<InformationSchema> fill) {
    List<Column> columns = new ArrayList<>();
    for (String column : header.split(" ", -1)) {
      columns.add(
          new Column(
              column.replace("#", ""),
              column.startsWith("#") ? SqlType.INTEGER : SqlType.TEXT,
              columns.size()));
    }
    Table table =
        new Table(
            0,
            PREFIX + name,
            new Space(0, EngineKind.RBTREE),
            columns,
            columns.size(),
            List.of(),
            List.of(),
            List.of());
    DEFINITIONS.put(table.name(), new Source(table, fill));
  }

  static Set<String> names() {
    return DEFINITIONS.keySet();
  }

  static @Nullable Table find(String name) {
    Source definition = DEFINITIONS.get(name);
    return definition == null ? null : definition.table();
  }

  /// Computes the rows of a virtual table.
  public static List<Object[]> rows(Schema schema, Table table) {
    InformationSchema result = new InformationSchema(schema);
    requireNonNull(DEFINITIONS.get(table.name())).fill().accept(result);
    return result.rows;
  }

  private void schemata() {
    Stream.concat(Namespace.SYSTEM.stream(), schema.all(Namespace.class).stream())
        .forEach(each -> rows.add(new Object[] {CATALOG, each.name()}));
  }

  /// Adds a row that starts with the catalog and the schema of an object.
  private void add(Definition member, @Nullable Object... values) {
    rows.add(
        Stream.concat(Stream.of(CATALOG, schema.schemaName(member)), Arrays.stream(values))
            .map(Values::of)
            .toArray());
  }

  private static String yes(boolean value) {
    return value ? "YES" : "NO";
  }

  private void tables() {
    tables.forEach(
        t ->
            add(
                t,
                t.name(),
                schema.isTemporary(schema.entry(t.id())) ? "LOCAL TEMPORARY" : "BASE TABLE",
                t.space().engine().name().toLowerCase(Locale.ROOT)));
    schema.views().forEach(v -> add(v, v.name(), "VIEW", null));
  }

  private void columns() {
    tables.forEach(this::columnsOf);
    schema.views().forEach(this::columnsOf);
  }

  private void columnsOf(Definition table) {
    int position = 0;
    for (Column c : table.columns()) {
      SqlType type = c.type().base();
      Entry named = schema.catalog().find(UserTypes.id(type));
      Entry domain = c.type().domain() == null ? null : schema.entry(UserTypes.id(c.type()));
      Sequence identity =
          c.isIdentity() && c.sequenceId() != 0
              ? (Sequence) schema.entry(c.sequenceId()).definition()
              : null;
      boolean text = type.precision() > 0 && type.isString();
      boolean decimal = type.precision() > 0 && type.isNumeric();
      add(
          table,
          table.name(),
          c.name(),
          ++position,
          c.defaultSql(),
          yes(!c.notNull()),
          type.isArray() ? "ARRAY" : named != null ? "USER-DEFINED" : builtInName(type),
          text ? type.precision() : null,
          decimal ? type.precision() : null,
          decimal ? type.scale() : null,
          yes(c.isIdentity()),
          UserTypes.declaration(schema, c.type()),
          named == null ? Namespace.PG_CATALOG.name() : schema.namespace(named).name(),
          PgType.of(type).typeName(),
          domain == null ? null : schema.namespace(domain).name(),
          domain == null ? null : domain.name(),
          !c.isIdentity()
              ? null
              : c.generation() == Column.Generation.ALWAYS ? "ALWAYS" : "BY DEFAULT",
          identity == null ? null : "" + identity.start(),
          identity == null ? null : "" + identity.increment(),
          identity == null ? null : "" + identity.max(),
          identity == null ? null : "" + identity.min(),
          yes(identity != null && identity.cycle()),
          c.generatedSql() == null ? "NEVER" : "ALWAYS",
          c.generatedSql());
    }
  }

  private static String builtInName(SqlType type) {
    if (type.kind() == SqlType.Kind.TEXT && type.precision() > 0) {
      return "character varying";
    }
    return type.name().startsWith("time")
        ? type.definition().standardName(type.unconstrained())
        : type.name();
  }

  private void indexes() {
    for (Table t : tables) {
      for (Index i : t.indexes()) {
        add(
            t,
            t.name(),
            i.name(),
            i.kind(),
            String.join(", ", TableSql.partNames(t, i)),
            yes(i.unique()),
            yes(i.origin() == Index.Origin.PRIMARY_KEY),
            yes(i.ready()));
      }
    }
  }

  private void sequences() {
    for (Sequence s : schema.all(Sequence.class)) {
      if (!s.isIdentity(schema)) {
        add(
            s,
            s.name(),
            s.type().name(),
            Long.bitCount(Sequence.maxOf(s.type())) + 1,
            2,
            0,
            "" + s.start(),
            "" + s.min(),
            "" + s.max(),
            "" + s.increment(),
            yes(s.cycle()));
      }
    }
  }

  private void constraints() {
    for (Table t : tables) {
      for (Index i : t.finishedIndexes()) {
        if (i.origin() == Index.Origin.PRIMARY_KEY) {
          constraint(t, i.name(), "PRIMARY KEY", i.deferral(), Validity.VALID, null);
        } else if (i.isConstraint()) {
          constraint(
              t,
              i.name(),
              "UNIQUE",
              i.deferral(),
              Validity.VALID,
              yes(!i.shape().nullsNotDistinct()));
        }
      }
      t.foreignKeys()
          .forEach(k -> constraint(t, k.name(), "FOREIGN KEY", k.deferral(), k.validity(), null));
      checksOf(t)
          .forEach(
              c -> constraint(t, c.name(), "CHECK", Deferral.NOT_DEFERRABLE, c.validity(), null));
    }
  }

  private void constraint(
      Table table,
      String name,
      String type,
      Deferral deferral,
      Validity validity,
      @Nullable String nullsDistinct) {
    add(
        table,
        name,
        CATALOG,
        schema.schemaName(table),
        table.name(),
        type,
        yes(deferral.deferrable()),
        yes(deferral == Deferral.DEFERRED),
        yes(validity.enforced()),
        nullsDistinct);
  }

  /// The standard counts `NOT NULL` as a check.
  private static List<Check> checksOf(Table table) {
    List<Check> checks = new ArrayList<>(table.checks());
    for (Column column : table.columns()) {
      if (column.notNullName() != null) {
        checks.add(new Check(column.notNullName(), column.name() + " IS NOT NULL"));
      }
    }
    return checks;
  }

  private void checks() {
    tables.forEach(t -> checksOf(t).forEach(c -> add(t, c.name(), c.sql())));
  }

  private void keyColumns() {
    for (Table t : tables) {
      t.readableIndexes().stream()
          .filter(Index::isConstraint)
          .forEach(i -> key(t, i.name(), i.columns(), false));
      t.foreignKeys().forEach(k -> key(t, k.name(), k.columns(), true));
    }
  }

  private void key(Table table, String name, List<Integer> columns, boolean foreign) {
    int position = 0;
    for (String column : table.columnNames(columns)) {
      position++;
      add(
          table,
          name,
          CATALOG,
          schema.schemaName(table),
          table.name(),
          column,
          position,
          foreign ? position : null);
    }
  }

  private void references() {
    for (Table t : tables) {
      for (ForeignKey k : t.foreignKeys()) {
        add(
            t,
            k.name(),
            CATALOG,
            schema.schemaName(schema.table(k.parentId())),
            schema.table(k.parentId()).index(k.parentIndexId()).name(),
            k.onUpdate().sql(),
            k.onDelete().sql(),
            k.matchFull() ? "FULL" : "NONE");
      }
    }
  }
}

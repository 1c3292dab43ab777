package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.EngineKind;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The read-only tables of `pg_catalog` that PostgreSQL's clients query. Most arrays in them are
/// text.
public final class PgCatalog {
  /// The start of each table's name.
  public static final String PREFIX = "pg_catalog.";

  private static final List<String> METHODS =
      List.of("btree", "lsm", "rbtree", "text", "vector", "spatial", "geographic", "other");

  private static final Map<Character, SqlType> MARKS =
      Map.of(
          '#',
          SqlType.INTEGER,
          '+',
          SqlType.BIGINT,
          '~',
          SqlType.REAL,
          '?',
          SqlType.BOOLEAN,
          '*',
          SqlType.SMALLINT.array(),
          '@',
          ObjectIdType.REGPROC.type());

  /// @param constants the values of the last columns
  private record Definition(
      Table table, List<@Nullable Object> constants, Consumer<PgCatalog> fill) {}

  private static final Map<String, Definition> DEFINITIONS = new HashMap<>();

  static {
    define("pg_namespace", "#oid nspname #nspowner nspacl", PgCatalog::namespaces);
    define(
        "pg_database",
        "#oid datname #datdba=10 #encoding=6 datcollate=C datctype=C datlocprovider=c"
            + " daticulocale=null datlocale=null daticurules=null datacl=null ?datallowconn=true"
            + " ?datistemplate=false",
        rows -> rows.add(1, InformationSchema.CATALOG));
    define("pg_am", "#oid amname", rows -> METHODS.forEach(name -> rows.add(method(name), name)));
    define(
        "pg_type",
        PgTypeRows.TYPE_COLUMNS,
        rows -> PgTypeRows.types(rows.objects).forEach(rows::add));
    define(
        "pg_enum",
        "#oid #enumtypid enumlabel ~enumsortorder",
        rows -> PgTypeRows.labels(rows.objects).forEach(rows::add));
    define(
        "pg_class",
        "#oid relname relkind #relowner #relam #relnatts #relchecks ?relhasindex ?relhastriggers"
            + " relacl reloptions #relnamespace relpersistence #reltype ?relispopulated"
            + " relreplident=d #reltablespace=0 #reloftype=0 #reltoastrelid=0 #reltuples=-1"
            + " #relpages=0 ?relhasrules=false ?relrowsecurity=false ?relforcerowsecurity=false"
            + " ?relispartition=false relpartbound=null",
        rows -> rows.relations().forEach(rows::relation));
    define(
        "pg_attribute",
        "#attrelid attname #attnum #atttypid #attlen #atttypmod ?attnotnull ?atthasdef attidentity"
            + " attgenerated ?attisdropped=false #attcollation=0 attstorage=p attcompression="
            + " #attstattarget=-1 #attndims=0 attacl=null attoptions=null"
            + " ?attislocal=true #attinhcount=0",
        rows -> rows.relations().forEach(rows::attributes));
    define("pg_attrdef", "#adrelid #adnum adbin", rows -> rows.relations().forEach(rows::defaults));
    define(
        "pg_index",
        "#indexrelid #indrelid #indnatts #indnkeyatts ?indisunique ?indisprimary ?indisvalid indkey"
            + " indoption ?indimmediate ?indnullsnotdistinct indexprs indpred"
            + " ?indisclustered=false ?indisreplident=false",
        rows -> rows.relations().forEach(rows::index));
    define(
        "pg_constraint",
        "#oid conname contype #conrelid #conindid *conkey #confrelid *confkey confupdtype"
            + " confdeltype #connamespace #contypid ?condeferrable ?condeferred ?convalidated"
            + " ?conenforced confmatchtype confdelsetcols #conparentid=0 ?conislocal=true"
            + " #coninhcount=0 ?connoinherit=false",
        rows -> rows.objects.constraints.forEach(rows::constraint));
    define(
        "pg_sequence",
        "#seqrelid #seqtypid +seqstart +seqincrement +seqmax +seqmin +seqcache ?seqcycle",
        rows ->
            rows.objects
                .schema
                .all(Sequence.class)
                .forEach(
                    s ->
                        rows.add(
                            Oids.of(s.id()),
                            PgType.of(s.type()).oid(),
                            s.start(),
                            s.increment(),
                            s.max(),
                            s.min(),
                            s.cache(),
                            s.cycle())));
    define(
        "pg_depend",
        "#objid #refobjid #refobjsubid deptype #classid=1259 #refclassid=1259 #objsubid=0",
        rows -> rows.objects.schema.all(Sequence.class).forEach(rows::ownership));
    define(
        "pg_sequences",
        "schemaname sequencename sequenceowner data_type +start_value +min_value +max_value"
            + " +increment_by ?cycle +cache_size +last_value",
        rows -> rows.relations().forEach(rows::sequence));
    define(
        "pg_tables",
        "schemaname tablename tableowner",
        rows ->
            rows.relations().stream()
                .filter(each -> kind(each).equals("r"))
                .forEach(
                    each -> rows.add(rows.schemaName(each), each.name(), rows.ownerName(each))));
    define(
        "pg_views",
        "schemaname viewname viewowner definition",
        rows ->
            rows.relations().stream()
                .filter(each -> kind(each).equals("v"))
                .forEach(
                    each ->
                        rows.add(
                            rows.schemaName(each),
                            each.name(),
                            rows.ownerName(each),
                            rows.query(each))));
    define(
        "pg_matviews",
        "schemaname matviewname matviewowner ?hasindexes ?ispopulated definition",
        rows ->
            rows.relations().stream()
                .filter(each -> kind(each).equals("m"))
                .forEach(
                    each ->
                        rows.add(
                            rows.schemaName(each),
                            each.name(),
                            rows.ownerName(each),
                            !requireNonNull(each.table()).indexes().isEmpty(),
                            !each.entry().flags().contains(Entry.Flag.UNPOPULATED),
                            rows.query(each))));
    define(
        "pg_indexes",
        "schemaname tablename indexname indexdef",
        rows ->
            rows.relations().stream()
                .filter(each -> each.index() != null)
                .forEach(
                    each ->
                        rows.add(
                            rows.schemaName(each),
                            each.entry().name(),
                            each.name(),
                            rows.objects.indexDefinition(each.oid(), 0))));
    define(
        "pg_description",
        "#objoid #classoid #objsubid description",
        rows ->
            rows.objects.descriptions.forEach(
                each ->
                    rows.add(
                        each.oid(),
                        Oids.SYSTEM_TABLES.get(each.catalog()),
                        each.column(),
                        each.text())));
    define(
        "pg_settings",
        "name setting",
        rows -> rows.settings.showAll().forEach((name, value) -> rows.add(name, value)));
    // Varve has no such objects, but tools join these tables.

    define("pg_collation", "#oid collname", _ -> {});
    define("pg_inherits", "#inhrelid #inhparent #inhseqno ?inhdetachpending", _ -> {});
    define("pg_rewrite", "#oid rulename #ev_class ev_enabled", _ -> {});
  }

  private final PgObjects objects;
  private final Settings settings;
  private final IntFunction<@Nullable Long> lastValues;
  private final List<@Nullable Object> constants;
  private final List<Object[]> rows = new ArrayList<>();

  private PgCatalog(
      PgObjects objects,
      Settings settings,
      IntFunction<@Nullable Long> lastValues,
      List<@Nullable Object> constants) {
    this.objects = objects;
    this.settings = settings;
    this.lastValues = lastValues;
    this.constants = constants;
  }

  /// Columns are text unless they start with one of the [#MARKS]. Those with `=value` are constant,
  /// and come last.
  private static void define(String name, String header, Consumer<PgCatalog> fill) {
    List<Column> columns = new ArrayList<>();
    List<@Nullable Object> constants = new ArrayList<>();
    for (String column : header.split(" ", -1)) {
      SqlType type = MARKS.getOrDefault(column.charAt(0), SqlType.TEXT);
      String[] parts = column.substring(type.equals(SqlType.TEXT) ? 0 : 1).split("=", 2);
      columns.add(new Column(parts[0], type, columns.size()));
      if (parts.length == 2) {
        constants.add(parts[1].equals("null") ? null : Casts.convert(parts[1], type));
      }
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
    DEFINITIONS.put(table.name(), new Definition(table, constants, fill));
  }

  /// Finds a table by its name, with or without the schema.
  static @Nullable Table find(String name) {
    Definition definition = DEFINITIONS.get(name.startsWith(PREFIX) ? name : PREFIX + name);
    return definition == null ? null : definition.table();
  }

  /// Computes the rows of a table. `lastValues` gives that of a sequence, by its id.
  public static List<Object[]> rows(
      Schema schema, Settings settings, IntFunction<@Nullable Long> lastValues, Table table) {
    Definition definition = requireNonNull(DEFINITIONS.get(table.name()));
    PgCatalog result =
        new PgCatalog(schema.pgObjects(), settings, lastValues, definition.constants());
    definition.fill().accept(result);
    return result.rows;
  }

  private void add(@Nullable Object... values) {
    rows.add(Stream.concat(Arrays.stream(values).map(Values::of), constants.stream()).toArray());
  }

  private Collection<PgObjects.Relation> relations() {
    return objects.relations.values();
  }

  private static int method(String name) {
    return METHODS.contains(name) ? METHODS.indexOf(name) + 1 : METHODS.size();
  }

  private static String kind(PgObjects.Relation relation) {
    return relation.index() != null
        ? "i"
        : switch (relation.entry().kind()) {
          case VIEW -> "v";
          case MATERIALIZED_VIEW -> "m";
          case SEQUENCE -> "S";
          case COMPOSITE -> "c";
          default -> "r";
        };
  }

  private String schemaName(PgObjects.Relation relation) {
    return objects.schema.namespace(relation.entry()).name();
  }

  private @Nullable String ownerName(PgObjects.Relation relation) {
    return objects.role(objects.owner(relation));
  }

  private String query(PgObjects.Relation relation) {
    return QueryText.of(objects.schema, requireNonNull(relation.entry().query()));
  }

  private void namespaces() {
    Namespace.SYSTEM.forEach(
        each -> add(Oids.of(each.id()), each.name(), PgObjects.DEFAULT_ROLE, null));
    for (Entry entry : objects.entries) {
      if (entry.kind() == EntryKind.SCHEMA) {
        add(Oids.of(entry.id()), entry.name(), objects.owner(entry), privileges(entry));
      }
    }
  }

  private static @Nullable String options(@Nullable View view) {
    StringJoiner options = new StringJoiner(",", "{", "}").setEmptyValue("");
    if (view != null && view.securityBarrier()) {
      options.add("security_barrier=true");
    }
    if (view != null && view.securityInvoker()) {
      options.add("security_invoker=true");
    }
    if (view != null && view.checkOption() != View.CheckOption.NONE) {
      options.add("check_option=" + view.checkOption().name().toLowerCase(Locale.ROOT));
    }
    return options.length() == 0 ? null : options.toString();
  }

  private void relation(PgObjects.Relation relation) {
    Entry entry = relation.entry();
    Index index = relation.index();
    Table table = index == null ? relation.table() : null;
    add(
        relation.oid(),
        relation.name(),
        kind(relation),
        objects.owner(relation),
        index != null
            ? method(index.kind())
            : table != null ? method(table.space().engine().name().toLowerCase(Locale.ROOT)) : 0,
        relation.columns().size(),
        table == null ? 0 : table.checks().size(),
        table != null && !table.indexes().isEmpty(),
        // PostgreSQL enforces foreign keys with triggers, so psql looks for them only if this is
        // set.
        table != null
            && !(table.foreignKeys().isEmpty() && objects.schema.referencesTo(table).isEmpty()),
        index == null ? privileges(entry) : null,
        options(relation.view()),
        Oids.of(entry.namespace()),
        objects.schema.isTemporary(entry)
            ? "t"
            : entry.flags().contains(Entry.Flag.UNLOGGED) ? "u" : "p",
        index == null && entry.kind().isType() ? Oids.ofType(entry.id()) : 0,
        !entry.flags().contains(Entry.Flag.UNPOPULATED));
  }

  private @Nullable String privileges(Entry entry) {
    Acl acl = entry.grants().acl();
    return acl == null
        ? null
        : entry.grants().named(acl).items().stream()
            .map(Acl.Item::text)
            .collect(Collectors.joining(",", "{", "}"));
  }

  private void attributes(PgObjects.Relation relation) {
    int number = 0;
    for (Column column : relation.columns()) {
      PgType type = PgType.of(column.type());
      add(
          relation.oid(),
          column.name(),
          ++number,
          type.oid(),
          type.length(),
          PgType.modifier(column.type()),
          column.rejectsNull(),
          column.defaultSql() != null || column.generatedSql() != null,
          !column.isIdentity() ? "" : column.generation() == Column.Generation.ALWAYS ? "a" : "d",
          column.generatedSql() == null
              ? ""
              : column.generation() == Column.Generation.STORED ? "s" : "v");
    }
  }

  private void defaults(PgObjects.Relation relation) {
    for (int i = 0; i < relation.columns().size(); i++) {
      Column column = relation.columns().get(i);
      String sql = column.generatedSql() != null ? column.generatedSql() : column.defaultSql();
      if (sql != null) {
        add(relation.oid(), i + 1, sql);
      }
    }
  }

  private void ownership(Sequence sequence) {
    Dependency owner = sequence.owner();
    if (owner != null) {
      List<Integer> slots =
          objects.schema.table(owner.on()).columns().stream().map(Column::slot).toList();
      add(
          Oids.of(sequence.id()),
          Oids.of(owner.on()),
          slots.indexOf(owner.slot()) + 1,
          sequence.isIdentity(objects.schema) ? "i" : "a");
    }
  }

  private void sequence(PgObjects.Relation relation) {
    if (relation.entry().definition() instanceof Sequence s) {
      add(
          schemaName(relation),
          s.name(),
          ownerName(relation),
          s.type().name(),
          s.start(),
          s.min(),
          s.max(),
          s.increment(),
          s.cycle(),
          s.cache(),
          lastValues.apply(s.id()));
    }
  }

  private void index(PgObjects.Relation relation) {
    Index index = relation.index();
    if (index == null) {
      return;
    }
    IndexShape shape = index.shape();
    add(
        relation.oid(),
        PgObjects.oid(requireNonNull(relation.table())),
        relation.columns().size(),
        index.columns().size(),
        index.unique(),
        index.origin() == Index.Origin.PRIMARY_KEY,
        index.ready(),
        numbers(Stream.concat(index.columns().stream(), shape.included().stream()).toList(), " "),
        IntStream.range(0, index.columns().size())
            .mapToObj(
                i -> "" + ((index.descending().get(i) ? 1 : 0) + (index.nullsFirst(i) ? 2 : 0)))
            .collect(Collectors.joining(" ")),
        !index.deferral().deferrable(),
        shape.nullsNotDistinct(),
        shape.expressions().isEmpty()
            ? null
            : new TreeMap<>(shape.expressions())
                .values().stream()
                    .map(IndexShape.Expression::sql)
                    .collect(Collectors.joining(", ")),
        shape.predicate() == null ? null : Identifiers.parenthesize(shape.predicate()));
  }

  private void constraint(PgObjects.Constraint constraint) {
    ForeignKey key = constraint.key();
    Table parent = key == null ? null : objects.schema.table(key.parentId());
    add(
        constraint.oid(),
        constraint.name(),
        constraint.type(),
        constraint.entry().kind().isRelation() ? Oids.of(constraint.entry().id()) : 0,
        constraint.index(),
        positions(constraint.columns()),
        parent == null ? 0 : PgObjects.oid(parent),
        key == null || parent == null
            ? null
            : positions(parent.index(key.parentIndexId()).columns()),
        key == null ? " " : letter(key.onUpdate()),
        key == null ? " " : letter(key.onDelete()),
        Oids.of(constraint.entry().namespace()),
        constraint.entry().kind().isRelation() ? 0 : Oids.ofType(constraint.entry().id()),
        constraint.deferral().deferrable(),
        constraint.deferral() == Deferral.DEFERRED,
        constraint.validity() == Validity.VALID,
        constraint.validity().enforced(),
        key == null ? " " : key.matchFull() ? "f" : "s",
        key == null || key.resetOnDelete().isEmpty()
            ? null
            : "{" + numbers(key.resetOnDelete(), ",") + "}");
  }

  private static Object positions(List<Integer> columns) {
    return Casts.convert("{" + numbers(columns, ",") + "}", SqlType.SMALLINT.array());
  }

  private static String numbers(List<Integer> positions, String separator) {
    return positions.stream()
        .map(i -> Integer.toString(i == Index.EXPRESSION ? 0 : i + 1))
        .collect(Collectors.joining(separator));
  }

  private static String letter(ForeignKey.Action action) {
    return switch (action) {
      case NO_ACTION -> "a";
      case RESTRICT -> "r";
      case CASCADE -> "c";
      case SET_NULL -> "n";
      case SET_DEFAULT -> "d";
    };
  }
}

package dev.varve.sql.pgcatalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Domain;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Enumeration;
import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.Hints;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.NodeTree;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.TypeRoutines;
import dev.varve.sql.catalog.UserCollation;
import dev.varve.sql.catalog.UserRange;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.syntax.TypeName;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.DomainType;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.EnumValue;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Types;
import dev.varve.sql.type.range.RangeType;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The rows of `pg_type`, `pg_enum` and `pg_cast`.
final class TypeRows {
  private static final long FIRST_CAST = 13_000;
  private static final Set<String> PREFERRED =
      Set.of("bool", "text", "oid", "float8", "inet", "timestamptz", "interval", "varbit");

  /// The types whose schema is that of their extension, once it is installed.
  static final List<PgType> OF_EXTENSIONS =
      PgType.values().stream().filter(pg -> ExtensionKind.of(pg.type()) != null).toList();

  private TypeRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.fixed("pg_type", TypeRows::builtIn);
    catalog.fixed("pg_type", rows -> SystemTable.all().forEach(table -> rowType(rows, table)));
    catalog.live("pg_type", TypeRows::ofExtensions);
    catalog.perEntry("pg_type", TypeRows::defined);
    catalog.perEntry("pg_enum", TypeRows::labels);
    catalog.fixed("pg_range", rows -> RangeType.ALL.forEach(type -> range(rows, type)));
    catalog.perEntry(
        "pg_range",
        (rows, entry) -> {
          if (entry.definition() instanceof UserRange type && !type.multi()) {
            range(rows, type.range());
          }
        });
    catalog.fixed("pg_cast", TypeRows::casts);
  }

  private static void range(Rows rows, RangeType type) {
    rows.add(
        "rngtypid rngsubtype rngmultitypid rngcollation rngsubopc",
        type.identity().oid(),
        PgType.of(type.element()).oid(),
        type.multirange().identity().oid(),
        TypeTraits.of(type.element()).collation(),
        OperatorClassRows.ordering(type.element()));
  }

  private static void builtIn(Rows rows) {
    long schema = Oids.of(Namespace.PG_CATALOG.id());
    PgType.values().stream()
        .filter(pg -> !OF_EXTENSIONS.contains(pg))
        .forEach(pg -> builtIn(rows, pg, Namespace.PG_CATALOG));
    PgType.PSEUDO.forEach(
        (oid, name) ->
            rows.add(
                "oid typname typnamespace typowner typlen typbyval typtype typcategory typstorage"
                    + " typinput typoutput typreceive typsend",
                oid,
                name,
                schema,
                PgRoles.DEFAULT,
                Integer.BYTES,
                true,
                "p",
                name.equals("unknown") ? "X" : "P",
                "p",
                TypeRoutines.oid(name + "_in"),
                TypeRoutines.oid(name + "_out"),
                TypeRoutines.oid(name + "_recv"),
                TypeRoutines.oid(name + "_send")));
  }

  private static void rowType(Rows rows, SystemTable table) {
    int oid = (int) table.rowType();
    long schema = Oids.of(table.namespace().id());
    SqlType row = RowType.RECORD;
    add(rows, new PgType(oid, table.name(), -1, row), row, schema, PgRoles.DEFAULT, "record_")
        .set("typtype", "c")
        .set("typcategory", "C")
        .set("typrelid", table.oid())
        .set("typarray", oid + 1);
    add(
            rows,
            new PgType(oid + 1, "_" + table.name(), -1, row.array()),
            row.array(),
            schema,
            PgRoles.DEFAULT,
            "array_")
        .set("typtype", "b")
        .set("typelem", oid);
  }

  private static void ofExtensions(Rows rows) {
    for (PgType pg : OF_EXTENSIONS) {
      if (rows.accepts("oid", (long) pg.oid())
          && rows.accepts("typname", pg.typeName())
          && !isHidden(rows, pg)) {
        builtIn(rows, pg, ExtensionKind.schemaOf(rows.schema(), pg.type()));
      }
    }
  }

  /// Drivers look types up by name. Until its extension is installed, a type must not hide a
  /// user's.
  private static boolean isHidden(Rows rows, PgType pg) {
    ExtensionKind kind = requireNonNull(ExtensionKind.of(pg.type()));
    String name = (pg.type().isArray() ? pg.type().element() : pg.type()).name();
    return ExtensionKind.isRecent(pg.type())
        && (kind == ExtensionKind.POSTGIS || kind.find(rows.schema()) == null)
        && UserTypes.findEntry(rows.schema(), new TypeName(name, List.of(), 0)) != null;
  }

  private static void builtIn(Rows rows, PgType pg, Namespace schema) {
    SqlType type = pg.declared();
    boolean pseudo = UserTypes.anyPart(type, part -> part.isSame(RowType.RECORD));
    add(rows, pg, type, Oids.of(schema.id()), PgRoles.DEFAULT, pg.functionPrefix())
        .set(
            "typtype",
            pseudo
                ? "p"
                : type.definition() instanceof RangeType
                    ? "r"
                    : RangeType.of(type) != null ? "m" : "b")
        .set("typispreferred", PREFERRED.contains(pg.typeName()))
        .set("typarray", type.isArray() ? 0 : type.definition().arrayOid(type));
  }

  private static void defined(Rows rows, Entry entry) {
    if (!entry.kind().isType()) {
      return;
    }
    SqlType type = UserTypes.of(entry.definition());
    int oid = (int) Oids.ofType(entry.id());
    long schema = Oids.of(entry.namespace());
    long owner = PgRoles.owner(entry);
    String kind = entry.kind() == EntryKind.DOMAIN ? "domain_" : prefix(type);
    PgType own = new PgType(oid, entry.name(), type.definition().identity().length(), type);
    SystemRow row =
        add(rows, own, type, schema, owner, kind)
            .set("typacl", entry.kind().isDeclaredType() ? PgRoles.acl(entry) : null)
            .set("typtype", entry.kind().isRelation() ? "c" : kind.substring(0, 1))
            .set("typrelid", entry.kind().isRelation() ? Oids.of(entry.id()) : 0)
            .set("typarray", oid + 1);
    if (entry.definition() instanceof Domain domain) {
      row.set("typbasetype", PgType.of(domain.base()).oid())
          .set("typtypmod", PgType.modifier(domain.base()))
          .set("typndims", domain.base().isArray() ? 1 : 0)
          .set("typelem", 0)
          .set("typoutput", TypeRoutines.oid(prefix(domain.base()) + "out"))
          .set("typsend", TypeRoutines.oid(prefix(domain.base()) + "send"))
          .set("typnotnull", domain.notNull() != null);
      Optional.ofNullable(domainCollation(rows, type))
          .ifPresent(declared -> row.set("typcollation", UserCollation.oid(declared)));
      String sql = domain.defaultSql();
      if (sql != null) {
        row.set("typdefaultbin", new NodeTree(NodeTree.Kind.DOMAIN, oid, 0).text(sql));
        if (rows.needs("typdefault")) {
          row.set(
              "typdefault", rows.context().deparser(false).value(sql, List.of(), domain.base()));
        }
      }
    }
    PgType array = new PgType(oid + 1, "_" + entry.name(), -1, type.array());
    add(rows, array, type.array(), schema, owner, "array_").set("typtype", "b");
  }

  /// Returns the start of the names of the functions that write a type's values.
  private static String prefix(SqlType type) {
    if (type.isArray()) {
      return "array_";
    }
    return type.definition() instanceof EnumType
        ? "enum_"
        : type.definition() instanceof RowType
            ? "record_"
            : PgType.of(type.base()).functionPrefix();
  }

  private static SystemRow add(
      Rows rows, PgType pg, SqlType type, long schema, long owner, String functions) {
    TypeTraits traits = TypeTraits.of(type);
    return rows.add(
        "oid typname typnamespace typowner typlen typbyval typcategory typalign typstorage"
            + " typcollation typelem typinput typoutput typreceive typsend typsubscript typdelim",
        pg.oid(),
        pg.typeName(),
        schema,
        owner,
        pg.length(),
        traits.byValue(),
        traits.category(),
        traits.alignment(),
        traits.storage(),
        traits.collation(),
        type.isArray() ? PgType.of(type.element()).oid() : 0,
        TypeRoutines.oid(functions + "in"),
        TypeRoutines.oid(functions + "out"),
        TypeRoutines.oid(functions + "recv"),
        TypeRoutines.oid(functions + "send"),
        type.isArray() ? TypeRoutines.oid(TypeRoutines.SUBSCRIPT) : 0,
        String.valueOf((type.isArray() ? type.element() : type).definition().delimiter()));
  }

  private static void labels(Rows rows, Entry entry) {
    if (entry.definition() instanceof Enumeration type) {
      long[] oids = Oids.ofLabels(type);
      int i = 0;
      for (EnumValue value : type.labels().values()) {
        rows.add(
            "oid enumtypid enumsortorder enumlabel",
            oids[i++],
            Oids.of(entry),
            value.rank(),
            value.label());
      }
    }
  }

  /// Every type also converts from and to text, which PostgreSQL does not list either.
  private static void casts(Rows rows) {
    long oid = FIRST_CAST;
    for (SqlType from : Types.all()) {
      for (SqlType to : Types.all()) {
        if (!from.isSame(to) && from.isString() == to.isString() && Casts.canCast(from, to)) {
          SqlType common = SqlType.unified(from, to);
          boolean alike = TypeTraits.of(from).category().equals(TypeTraits.of(to).category());
          rows.add(
              "oid castsource casttarget castcontext castmethod",
              oid++,
              PgType.of(from).oid(),
              PgType.of(to).oid(),
              common != null && common.isSame(to) ? "i" : alike ? "a" : "e",
              "i");
        }
      }
    }
  }

  /// Returns the declared collation that a domain's type does not hold, or null.
  static @Nullable Collation domainCollation(Rows rows, SqlType type) {
    DomainType domain = type.domain();
    Entry entry = domain == null ? null : rows.schema().catalog().find(UserTypes.id(type));
    if (domain == null || entry == null) {
      return null;
    }
    String name = entry.hints().of(Entry.SELF).get(Hints.COLLATION);
    return name == null ? domainCollation(rows, domain.base()) : Collation.named(name);
  }
}

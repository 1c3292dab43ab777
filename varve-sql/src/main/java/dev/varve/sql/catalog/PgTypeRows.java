package dev.varve.sql.catalog;

import dev.varve.sql.type.EnumValue;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of `pg_type` and `pg_enum`.
final class PgTypeRows {
  static final String TYPE_COLUMNS =
      "#oid typname #typlen #typnamespace #typowner typtype typcategory @typinput #typrelid"
          + " #typelem #typarray #typbasetype #typtypmod ?typnotnull typdefault typdelim=,"
          + " #typcollation=0 #typndims=0 ?typisdefined=true typacl=null";

  private static final long FIRST_LABEL = 1L << 30;

  private PgTypeRows() {}

  static List<@Nullable Object[]> types(PgObjects objects) {
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (PgType type : PgType.values()) {
      rows.add(row(type, Oids.of(Namespace.PG_CATALOG.id()), PgObjects.DEFAULT_ROLE, null));
    }
    for (Entry entry : objects.entries) {
      if (entry.kind().isType()) {
        SqlType type = UserTypes.of(entry.definition());
        int oid = (int) Oids.ofType(entry.id());
        long namespace = Oids.of(entry.namespace());
        long owner = objects.owner(entry);
        rows.add(
            row(
                new PgType(oid, entry.name(), PgType.of(type).length(), type),
                namespace,
                owner,
                entry));
        rows.add(
            row(new PgType(oid + 1, "_" + entry.name(), -1, type.array()), namespace, owner, null));
      }
    }
    return rows;
  }

  private static @Nullable Object[] row(
      PgType pg, long namespace, long owner, @Nullable Entry entry) {
    SqlType type = pg.type();
    Domain domain = entry != null && entry.definition() instanceof Domain d ? d : null;
    boolean array = entry == null && type.isArray();
    String kind =
        entry == null ? "b" : domain != null ? "d" : entry.kind() == EntryKind.ENUM ? "e" : "c";
    boolean own = entry == null && pg.oid() == type.definition().identity().oid();
    return new @Nullable Object[] {
      pg.oid(),
      pg.typeName(),
      pg.length(),
      namespace,
      owner,
      kind,
      kind.equals("e") ? "E" : kind.equals("c") ? "C" : category(type),
      ObjectIdType.REGPROC.of(
          Oids.ofFunction(
              switch (kind) {
                case "d" -> "domain_in";
                case "e" -> "enum_in";
                case "c" -> "record_in";
                default -> pg.inputFunction();
              }),
          TypeContext.DEFAULT),
      kind.equals("c") && entry != null ? Oids.of(entry.id()) : 0,
      array ? (pg.typeName().equals("_varchar") ? 1043 : PgType.of(type.element()).oid()) : 0,
      entry != null ? pg.oid() + 1 : own && !array ? type.definition().identity().arrayOid() : 0,
      domain == null ? 0 : PgType.of(domain.base()).oid(),
      domain == null ? -1 : PgType.modifier(domain.base()),
      domain != null && domain.notNull() != null,
      domain == null ? null : domain.defaultSql()
    };
  }

  private static String category(SqlType type) {
    if (type.isArray() || type.isNumeric()) {
      return type.isArray() ? "A" : "N";
    }
    return switch (type.kind()) {
      case BOOLEAN -> "B";
      case DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> "D";
      case INTERVAL -> "T";
      default -> type.isString() ? "S" : "U";
    };
  }

  static List<Object[]> labels(PgObjects objects) {
    List<Object[]> rows = new ArrayList<>();
    for (Entry entry : objects.entries) {
      if (entry.definition() instanceof Enumeration type) {
        for (EnumValue value : type.labels().values()) {
          rows.add(
              new Object[] {
                FIRST_LABEL + rows.size(),
                Oids.ofType(type.id()),
                value.label(),
                value.rank().doubleValue()
              });
        }
      }
    }
    return rows;
  }
}

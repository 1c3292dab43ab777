package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.term.TermClass;
import dev.varve.sql.term.TermClasses;
import dev.varve.sql.type.CollatedType;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Types;
import dev.varve.sql.type.json.JsonbType;
import dev.varve.sql.type.network.InetType;
import dev.varve.sql.type.range.RangeType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The rows of `pg_opclass` and `pg_opfamily`. Each class is its own family.
final class OperatorClassRows {
  /// A class has this identifier plus its position.
  private static final long FIRST = 10_000;

  private record OperatorClass(String method, String name, SqlType type, boolean isDefault) {}

  private static final List<SqlType> TYPES =
      Stream.concat(
              Types.all().stream().filter(type -> !type.isArray()),
              Stream.of(PseudoType.ANY_ARRAY, PseudoType.ANY_ENUM))
          .toList();

  private static final List<OperatorClass> ALL = list();

  private OperatorClassRows() {}

  private static List<OperatorClass> list() {
    List<OperatorClass> all = new ArrayList<>();
    for (SqlType type : TYPES) {
      String name = type.definition().identity().name().replaceFirst("^any", "");
      // The default class of cidr is that of inet.
      boolean usual = !type.isSame(InetType.CIDR);
      for (String method : List.of("btree", "hash")) {
        boolean prefixed = name.equals("hstore");
        all.add(
            new OperatorClass(method, (prefixed ? method + "_" : "") + name + "_ops", type, usual));
        if (type.isString()) {
          all.add(new OperatorClass(method, name + "_pattern_ops", type, false));
        }
      }
      for (String kind : List.of("minmax", "minmax_multi", "bloom")) {
        all.add(new OperatorClass("brin", name + "_" + kind + "_ops", type, kind.equals("minmax")));
      }
    }
    all.add(new OperatorClass("btree", "varchar_ops", SqlType.TEXT, false));
    all.add(new OperatorClass("btree", "varchar_pattern_ops", SqlType.TEXT, false));
    all.add(new OperatorClass("gist", "inet_ops", InetType.INET, false));
    all.add(new OperatorClass("spgist", "inet_ops", InetType.INET, true));
    all.add(new OperatorClass("spgist", "text_ops", SqlType.TEXT, true));
    all.add(new OperatorClass("gist", "range_ops", PseudoType.ANY_RANGE, true));
    all.add(new OperatorClass("spgist", "range_ops", PseudoType.ANY_RANGE, true));
    all.add(new OperatorClass("gist", "multirange_ops", PseudoType.ANY_MULTIRANGE, true));
    for (TermClass terms : TermClasses.all()) {
      SqlType type =
          Stream.concat(Stream.of(JsonbType.JSONB), TYPES.stream())
              .filter(terms::accepts)
              .findFirst()
              .orElse(PseudoType.ANY_ARRAY);
      for (String method : List.of("gin", "gist", "bloom")) {
        String name = terms.name(method);
        if (name != null) {
          all.add(new OperatorClass(method, name, type, terms.isDefault()));
        }
      }
    }
    for (String type : List.of("vector", "halfvec", "sparsevec", "bit")) {
      for (String metric :
          (type.equals("bit") ? "hamming jaccard" : "l2 ip cosine l1").split(" ", -1)) {
        for (String method : List.of("hnsw", "ivfflat")) {
          Optional.ofNullable(Types.find(type))
              .ifPresent(
                  found ->
                      all.add(
                          new OperatorClass(method, type + "_" + metric + "_ops", found, false)));
        }
      }
    }
    return all;
  }

  static void addTo(SystemCatalog catalog) {
    long schema = Oids.of(Namespace.PG_CATALOG.id());
    catalog.fixed(
        "pg_opclass",
        rows -> {
          for (int i = 0; i < ALL.size(); i++) {
            OperatorClass each = ALL.get(i);
            rows.add(
                "oid opcmethod opcname opcnamespace opcowner opcfamily opcintype opcdefault",
                FIRST + i,
                AccessMethods.oid(each.method),
                each.name,
                schema,
                PgRoles.DEFAULT,
                FIRST + i,
                each.type.definition().identity().oid(),
                each.isDefault);
          }
        });
    catalog.fixed(
        "pg_opfamily",
        rows -> {
          for (int i = 0; i < ALL.size(); i++) {
            rows.add(
                "oid opfmethod opfname opfnamespace opfowner",
                FIRST + i,
                AccessMethods.oid(ALL.get(i).method),
                ALL.get(i).name,
                schema,
                PgRoles.DEFAULT);
          }
        });
  }

  /// Returns the identifier of a type's default `btree` class.
  static long ordering(SqlType type) {
    return FIRST
        + IntStream.range(0, ALL.size())
            .filter(i -> ALL.get(i).type.isSame(type))
            .findFirst()
            .orElseThrow();
  }

  /// Returns the identifier of the class of a part of an index. A kind of index without classes has
  /// the one that orders the type.
  static long oid(Table table, Index index, int part) {
    SqlType type = CollatedType.plain(index.type(table, part));
    SqlType general =
        type.isArray()
            ? PseudoType.ANY_ARRAY
            : type.definition() instanceof EnumType
                ? PseudoType.ANY_ENUM
                : type.definition() instanceof RowType
                    ? RowType.RECORD
                    : type.isSame(InetType.CIDR) ? InetType.INET : type;
    if (index.method().endsWith("gist") && RangeType.of(type) != null) {
      general =
          type.definition() instanceof RangeType ? PseudoType.ANY_RANGE : PseudoType.ANY_MULTIRANGE;
    }
    String name =
        index.isInverted()
            ? TermClasses.of(table, index, part).name(index.method())
            : index.shape().classes().get(part);
    long fallback = 0;
    for (int i = 0; i < ALL.size(); i++) {
      OperatorClass each = ALL.get(i);
      boolean usual = each.isDefault && each.type.isSame(general);
      if (each.method.equals(index.method()) && (name == null ? usual : each.name.equals(name))) {
        return FIRST + i;
      }
      fallback = usual && fallback == 0 ? FIRST + i : fallback;
    }
    return fallback;
  }
}

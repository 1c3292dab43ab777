package dev.varve.sql.plan.bind;

import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Projection;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.storage.spatial.SpatialKind;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.stream.Stream;

/// Binds `ST_KNN` as a ball whose radius is the distance of the table's k-th nearest point.
record NearestCalls(Binder binder) {
  static boolean handles(String name) {
    return name.equals("st_knn") || name.equals("st_knn_3d");
  }

  Scalar bind(String name, List<Scalar> args) {
    boolean flat = name.equals("st_knn");
    if (args.size() != (flat ? 4 : 5)
        || !(args.getFirst() instanceof Var column)
        || column.table() == null
        || !SpatialKind.accepts(column.type())) {
      throw new SqlException(
          SqlState.UNDEFINED_FUNCTION,
          "expected " + name + "(point column of a table, x, y, " + (flat ? "k)" : "z, k)"));
    }
    List<Scalar> centre =
        Stream.of(args.get(1), args.get(2), flat ? Scalars.ZERO : args.get(3))
            .map(value -> binder.types.require(value, SqlType.DOUBLE, "a coordinate"))
            .toList();
    binder.readsTableOf(column);
    Relation rows =
        binder.policies.read(RelationBinder.scan(column.table(), column.table().name()));
    Var point = rows.columns().get(column.ordinal());
    point.markUsed();
    Projection measured = new Projection(rows.plan());
    Var distance = measured.add(call("st_distance", point, centre));
    Rel nearest =
        first(
            measured.over(rows.plan()),
            SortKey.ascending(distance),
            binder.types.require(args.getLast(), SqlType.BIGINT, "k"));
    Scalar radius =
        new Subquery(
            Subquery.Kind.VALUE,
            first(nearest, new SortKey(distance, true, false), Scalars.ONE),
            List.of(distance),
            Op.EQ,
            List.of());
    return call("st_radius_3d", column, Rels.concat(centre, List.of(radius)));
  }

  private static Rel first(Rel rows, SortKey order, Scalar count) {
    return new Rel.Limit(new Rel.Sort(rows, List.of(order)), count, Scalars.NULL);
  }

  private Scalar call(String name, Var point, List<Scalar> rest) {
    List<Scalar> args = Rels.concat(List.of(point), rest);
    return new Scalar.Call(
        name, binder.functions.resolve(name, args.stream().map(Scalar::type).toList()), args);
  }
}

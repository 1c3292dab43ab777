package dev.varve.sql.plan.optimize;

import dev.varve.sql.catalog.Analyzers;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Partitions;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.TextOptions;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.bind.IndexExpressions;
import dev.varve.sql.storage.DerivedKind;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.NameType;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds out how the derived indexes of one table can serve conditions and orders.
record SearchPlanner(
    StatementContext context, Estimates estimates, Rel.Scan scan, List<Scalar> conditions) {
  private static final SqlType TEXTS = SqlType.TEXT.array();

  /// Returns the scan of a plan that is only a scan and a filter.
  static Rel.@Nullable Scan scanOf(Rel plan) {
    return (plan instanceof Rel.Filter filter ? filter.input() : plan) instanceof Rel.Scan scan
        ? scan
        : null;
  }

  /// Returns whether a plan takes an order from a derived index, which can miss rows.
  static boolean isRanked(Rel plan) {
    return (plan instanceof Rel.Scan scan && scan.access() instanceof Access.Ranked)
        || Rels.inputs(plan).stream().anyMatch(SearchPlanner::isRanked);
  }

  /// Makes the order of a plan exact, if it comes from a vector index.
  static Rel inOrder(Rel plan, List<SortKey> keys) {
    return hasLateRows(plan) ? new Rel.Reorder(plan, keys) : plan;
  }

  private static boolean hasLateRows(Rel plan) {
    return switch (plan) {
      case Rel.Scan scan ->
          scan.access() instanceof Access.Ranked ranked
              && !ranked.complete()
              && ranked.ranking().distance() != Scalars.NULL;
      case Rel.Reorder _ -> false;
      case Rel.Sort sort when sort.presorted() == 0 -> false;
      default -> Rels.inputs(plan).stream().anyMatch(SearchPlanner::hasLateRows);
    };
  }

  /// Returns whether a join should start with a ranked scan, because it would otherwise read the
  /// whole table, or compute more distances than it has to test hits.
  static boolean isWorthRanking(
      Estimates estimates, Candidate ranked, Candidate general, Goal goal) {
    Rel.Scan scan =
        scans(ranked.plan())
            .filter(each -> each.access() instanceof Access.Ranked)
            .findFirst()
            .orElse(null);
    return scan != null
        && !isRanked(general.plan())
        && (general.rows() * general.rows() >= goal.limit() * estimates.rows(scan.table())
            || scans(general.plan())
                .anyMatch(each ->
                    each.columns().equals(scan.columns()) && each.access() instanceof Access.Full));
  }

  private static Stream<Rel.Scan> scans(Rel plan) {
    return plan instanceof Rel.Scan scan
        ? Stream.of(scan)
        : Rels.inputs(plan).stream().flatMap(SearchPlanner::scans);
  }

  /// Returns whether a logical plan reads a table with a text or vector index.
  static boolean mayRank(Rel plan) {
    return switch (plan) {
      case Rel.Scan scan -> scan.table().indexes().stream().anyMatch(Index::isSearch);
      case Rel.CommonScan r -> r.table().canInline() && mayRank(r.table().query().logical());
      default -> Rels.inputs(plan).stream().anyMatch(SearchPlanner::mayRank);
    };
  }

  /// Returns what an index needs to answer a predicate: the arguments after the searched values,
  /// and then the wanted tenants. Returns null if it cannot answer.
  @Nullable List<Scalar> operands(Scalar.Call call, Index index) {
    TextOptions options = TextOptions.of(call);
    boolean fits;
    if (options == null) {
      fits =
          call.arg(0) == column(index.columns().getFirst())
              && call.args().getLast() instanceof Scalar.Constant(String name, SqlType _)
              && names(name, index);
    } else {
      IndexExpressions bound = estimates.computed.of(scan, index);
      fits =
          bound != null
              && options.analyzer().equals(Analyzers.of(index))
              && bound.searches(index, TextOptions.searched(call));
    }
    int first = options == null ? 1 : TextOptions.texts(call);
    int end = call.args().size() - (call.name().equals(Scalar.Call.MATCHES) ? 0 : 1);
    List<Scalar> operands = IntStream.range(first, end).mapToObj(i -> argument(call, i)).toList();
    return fits && operands.stream().allMatch(each -> Restriction.isKnown(each, scan.columns()))
        ? Rels.concat(operands, List.of(tenants(index)))
        : null;
  }

  private @Nullable Var column(int position) {
    return position < 0 ? null : scan.columns().get(position);
  }

  private static boolean names(String name, Index index) {
    return name.equals(index.name()) || name.endsWith("." + Parser.quote(index.name()));
  }

  private static Scalar argument(Scalar.Call call, int position) {
    return Scalars.cast(call.arg(position), call.function().parameterTypes().get(position));
  }

  /// Returns the tenants to which the conditions limit the rows, as an array of texts, or a null.
  private Scalar tenants(Index index) {
    Var column = index.hasTenant() ? column(index.columns().getLast()) : null;
    for (Scalar condition : conditions) {
      for (Restriction r : Restriction.of(condition, scan.columns())) {
        Scalar array = r.array();
        if (r.column() != column || r.op() != Op.EQ) {
          continue;
        }
        if (array != null) {
          if (array.type().isArray() && printsAlike(array.type().element(), r.column().type())) {
            return Scalars.cast(array, TEXTS);
          }
        } else if (r.values().stream().allMatch(v -> printsAlike(v.type(), r.column().type()))) {
          return Scalars.array(
              SqlType.TEXT, r.values().stream().map(v -> Scalars.cast(v, SqlType.TEXT)).toList());
        }
      }
    }
    return Scalars.NULL;
  }

  private static boolean printsAlike(SqlType value, SqlType column) {
    return column.isInteger()
        ? value.isInteger()
        : column.kind() == SqlType.Kind.TEXT
            ? value.kind() == SqlType.Kind.TEXT || value.base().definition() instanceof NameType
            : value.base().isSame(column.base());
  }

  /// Returns whether an access finds no fewer rows than an index's own choice of tenants does.
  boolean repeatsTenants(Access access, Index index) {
    return access instanceof Access.Range range
        && tenants(index) != Scalars.NULL
        && range.index().columns().getFirst().equals(index.columns().getLast())
        && range.prefix().size() == 1
        && range.low() == null
        && range.high() == null;
  }

  /// Returns how an index yields the rows in the order of a key, or null if none does.
  Access.@Nullable Ranking ranking(SortKey key) {
    Scalar value = estimates.computed.definition(key.column());
    RankOrder order = RankOrder.of(value);
    if (order == null) {
      return null;
    }
    boolean descending = key.descending() != order.reversed();
    Access.Ranking best = null;
    for (Index index : scan.table().indexes()) {
      DerivedKind kind = index.isReadable() ? context.derivedKind(index.kind()) : null;
      Access.Ranking found =
          kind == null || !kind.ranks(index, order.call().name(), descending)
              ? null
              : TextOptions.texts(order.call()) > 0
                  ? byScore(index, order.call(), key, value)
                  : byDistance(index, new RankOrder(order.call(), descending), key, value);
      if (found != null && (best == null || found.operands().getLast() != Scalars.NULL)) {
        best = found;
      }
    }
    return best;
  }

  private Access.@Nullable Ranking byScore(
      Index index, Scalar.Call call, SortKey key, Scalar value) {
    List<Scalar> operands = operands(call, index);
    if (operands == null
        || !(call.arg(call.args().size() - 2) instanceof Scalar.Constant(String name, SqlType _))
        || !belongsTo(index, name)) {
      return null;
    }
    List<Scalar> search = call.args().subList(0, call.args().size() - 2);
    Scalar implied =
        conditions.stream()
            .filter(each ->
                each instanceof Scalar.Call test
                    && test.name().equals(Scalar.Call.MATCHES)
                    && test.args().equals(search))
            .findFirst()
            .orElse(Scalars.TRUE);
    return new Access.Ranking(
        index, operands, value, Scalars.NULL, key, false, Scalars.TRUE, implied);
  }

  /// Returns whether an index has a name, or is a partition's part of the index with that name.
  private boolean belongsTo(Index index, String name) {
    Partitions partitions = context.schema().catalog().partitions();
    return partitions.lineage(scan.table()).stream()
        .flatMap(table -> table.indexes().stream())
        .filter(named -> names(name, named))
        .map(named -> partitions.member(scan.table(), named.id()))
        .anyMatch(member -> member != null && member.id() == index.id());
  }

  /// @param order the distance, which is reversed if the best rows have the highest values
  private Access.@Nullable Ranking byDistance(
      Index index, RankOrder order, SortKey key, Scalar value) {
    Scalar.Call call = order.call();
    Scalar vector = indexed(index);
    // A distance is symmetric, and is null for a null value.
    int side = vector == null || call.args().size() != 2 ? -1 : call.args().indexOf(vector);
    if (side < 0
        || !call.function().parameterTypes().get(side).isSame(call.arg(side).type())
        || !Restriction.isKnown(call.arg(1 - side), scan.columns())) {
      return null;
    }
    List<Scalar> bounds =
        conditions.stream()
            .filter(each -> order.equals(RankOrder.bounded(each, scan.columns())))
            .toList();
    boolean mayBeNull =
        bounds.isEmpty()
            && !(vector instanceof Var column
                && (scan.table().columns().get(column.ordinal()).notNull()
                    || conditions.stream().anyMatch(c -> Scalars.rejectsNulls(c, Set.of(column)))));
    return new Access.Ranking(
        index,
        List.of(argument(call, 1 - side), tenants(index)),
        value,
        order.reversed() ? new Scalar.Apply(Op.NEGATE, List.of(call), call.type()) : call,
        key,
        mayBeNull,
        Scalars.join(Op.AND, bounds),
        Scalars.TRUE);
  }

  /// Returns an index's column or expression, if it has all rows that the conditions allow.
  private @Nullable Scalar indexed(Index index) {
    IndexExpressions bound = estimates.computed.of(scan, index);
    return bound != null
            && (!index.isComputed() || estimates.implies(conditions, bound.predicate()))
        ? bound.key().getFirst()
        : null;
  }
}

package dev.varve.sync.base;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.RowRules;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.RowIdentity;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.type.SqlException;
import dev.varve.sync.protocol.Shape;
import dev.varve.sync.tables.RowErrors;
import dev.varve.sync.tables.Statements;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Applies changes to the base's table, with the records that follow from them. The caller has
/// locked the device's position.
final class BatchWriter {
  /// With this many rows set aside, further ones that are too old for the TTL are only counted.
  private static final int EXPIRED_MAX = 10_000;

  private final Statements statements;
  private final BaseTable base;
  private final Shape shape;
  private final long origin;
  private long newest;

  /// @param newest no row of the device in a time series is later
  BatchWriter(BaseTable base, long origin, long newest) {
    this.base = base;
    this.origin = origin;
    this.newest = newest;
    statements = base.statements();
    shape = base.shape();
  }

  /// Applies all changes, or throws.
  void apply(List<Outbox.Change> changes) {
    if (!changes.isEmpty()) {
      SeriesPlaces places =
          statements.runAs(null, c -> new SeriesPlaces(c, shape, origin, changes));
      BaseRows rows = statements.runAs(base.owner(), c -> write(c, changes, places));
      var _ = statements.runAs(null, c -> record(c, changes, rows, places));
      newest = rows.newest;
    }
  }

  /// Applies the changes that the table accepts, and sets the others aside.
  ///
  /// @param retried whether they had been set aside
  void applyOrSetAside(List<Outbox.Change> changes, boolean retried) {
    var _ =
        statements.run(context -> {
          // A deferred check would fail the commit, where no row can be singled out.
          context.transaction().deferred().set(context, List.of(), false);
          return true;
        });
    // As within one statement, deletions make room for the other rows.
    bisect(
        (retried ? changes : withoutExpired(changes))
            .stream().sorted(Comparator.comparing(each -> !each.deleted())).toList(),
        retried);
  }

  /// A device that was offline for longer than the base's TTL can have any number of such rows.
  private List<Outbox.Change> withoutExpired(List<Outbox.Change> changes) {
    Table table = base.require(statements.schema());
    if (shape.identity() != RowIdentity.SERIES
        || requireNonNull(table.series()).ttlSeconds() == 0) {
      return changes;
    }
    return statements.runAs(
        null,
        context -> {
          RowRules rules = TableWriter.of(context, table).rows.rules;
          Map<Boolean, List<Outbox.Change>> expired =
              changes.stream()
                  .collect(
                      Collectors.partitioningBy(
                          each -> !each.deleted() && isExpired(context, rules, each)));
          List<Outbox.Change> old = requireNonNull(expired.get(true));
          long allowed =
              old.isEmpty()
                  ? 0
                  : Math.max(0, EXPIRED_MAX - new Rejections(context, shape).report().count());
          if (old.size() <= allowed) {
            return changes;
          }
          DevicePosition position = new DevicePosition(context, shape);
          position.add("lost", old.size() - allowed);
          position.save();
          return Stream.concat(
                  requireNonNull(expired.get(false)).stream(), old.stream().limit(allowed))
              .toList();
        });
  }

  private boolean isExpired(StatementContext context, RowRules rules, Outbox.Change change) {
    try {
      rules.requireUnexpired(context, shape.time(change));
      return false;
    } catch (SqlException _) {
      return true;
    }
  }

  private void bisect(List<Outbox.Change> changes, boolean retried) {
    SqlTransaction transaction = statements.caller().transaction();
    SqlTransaction.Mark start = transaction.mark();
    try {
      apply(changes);
    } catch (SqlException e) {
      if (!RowErrors.isOfRows(e) || transaction.isEnded()) {
        throw e;
      }
      transaction.rollbackTo(start);
      if (changes.size() > 1) {
        bisect(changes.subList(0, changes.size() / 2), retried);
        bisect(changes.subList(changes.size() / 2, changes.size()), retried);
      } else {
        var _ =
            statements.runAs(
                null,
                context -> {
                  new Rejections(context, shape).add(changes.getFirst(), e, retried);
                  return true;
                });
      }
    }
  }

  private BaseRows write(
      StatementContext context, List<Outbox.Change> changes, SeriesPlaces places) {
    Table table = base.require(context.schema());
    BaseRows rows =
        new BaseRows(context, shape, table, base.positions(context.schema(), table), newest);
    rows.apply(changes, places);
    return rows;
  }

  private boolean record(
      StatementContext context, List<Outbox.Change> changes, BaseRows rows, SeriesPlaces places) {
    places.moves.save(context, changes);
    places.save(context, rows.removed, rows.stored);
    Rejections rejections = new Rejections(context, shape);
    rejections.resolve(changes);
    new RetiredRows(context, shape).remove(changes.stream().mapToLong(rejections.digest::id));
    DevicePosition position = new DevicePosition(context, shape);
    position.add("received", rows.added);
    position.set("newest", rows.newest);
    position.save();
    return true;
  }
}

package dev.varve.server.pg;

import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of `FETCH` or `MOVE` on a portal: its next rows. The portal stays open.
final class PortalFetch implements SqlResult {
  private final List<ResultColumn> columns;
  private final long wanted;
  private @Nullable SqlResult rows;
  private long count;

  PortalFetch(Portal portal, Statement.Fetch fetch) {
    rows = portal.result;
    columns = rows == null ? portal.query.description().columns() : rows.columns();
    wanted = fetch.count();
    while (fetch.move() && next() != null) {
      // MOVE only counts its rows.
    }
  }

  /// Rejects a movement that a portal cannot make.
  static void check(Portal portal, Statement.Fetch fetch) {
    String name = "portal " + Names.quote(fetch.cursor().text());
    if (!portal.query.isQuery()) {
      throw new SqlException(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, name + " has no rows");
    }
    if (fetch.direction() != Statement.Direction.FORWARD || fetch.count() <= 0) {
      throw new SqlException(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, name + " can only return its next rows")
          .withHint("Declare a cursor with SCROLL.");
    }
  }

  @Override
  public List<ResultColumn> columns() {
    return columns;
  }

  @Override
  public long updateCount() {
    return count;
  }

  @Override
  public @Nullable Object @Nullable [] next() {
    @Nullable Object[] row = rows == null || count == wanted ? null : rows.next();
    count += row == null ? 0 : 1;
    return row;
  }

  @Override
  public void close() {
    rows = null;
  }
}

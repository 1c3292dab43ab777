package dev.varve.sql.table;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.monitor.ScanCounts;
import dev.varve.sql.storage.PieceReader;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.ColumnVector;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The row whose primary key equals the operands.
public record KeyLookup(Table table) implements RowSource {
  @Override
  public Rows open(Request request) {
    return new Rows() {
      private boolean done;
      private IntPredicate onlyTested = PieceReader.READS_ALL;

      @Override
      public void skipValues(IntPredicate columns) {
        onlyTested = columns;
      }

      @Override
      public int read(ColumnVector[] into, int max) {
        @Nullable Object[] row =
            done
                ? null
                : find(request.statement(), request.operands(), request.columns(), onlyTested);
        done = true;
        for (int i = 0; row != null && i < into.length; i++) {
          into[i].set(0, row[i]);
        }
        return row == null ? 0 : 1;
      }
    };
  }

  /// Returns some columns of the row, or null if there is none.
  ///
  /// @param onlyTested see [Rows#skipValues]
  public @Nullable Object @Nullable [] find(
      StatementContext statement, @Nullable Object[] key, int[] columns, IntPredicate onlyTested) {
    for (Object part : key) {
      if (part == null) {
        return null;
      }
    }
    return statement.reads().get(table, key, columns, onlyTested);
  }

  @Override
  public ScanCounts count(StatementContext statement) {
    return statement.reads().countScan(table, table.primaryKey());
  }
}

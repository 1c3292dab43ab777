package dev.varve.sql.storage.column;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.storage.row.SeriesKey;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class SortedRowsTest {
  /// Rows at the times 0, 2, 4 and so on.
  private record Even(int rows) implements SortedRows {
    @Override
    public long time(int row) {
      return 2L * Objects.checkIndex(row, rows);
    }

    @Override
    public long id(int row) {
      return 0;
    }

    @Override
    public byte[] row(int row) {
      return new byte[0];
    }
  }

  @Test
  void a_nearby_search_finds_each_rank_within_its_bounds() {
    for (int rows = 0; rows < 40; rows++) {
      for (int least = 0; least <= rows; least++) {
        for (int time = -1; time <= 2 * rows + 1; time++) {
          assertEquals(
              Math.clamp(Math.ceilDiv(time, 2), least, rows),
              new Even(rows).rankNear(new SeriesKey(time, 0), least, rows));
        }
      }
    }
  }
}

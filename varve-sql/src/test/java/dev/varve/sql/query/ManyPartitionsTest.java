package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A query keeps nothing of the partitions that it has read.
class ManyPartitionsTest {
  private static final int ROWS_EACH = 600;

  private static void create(Session session, int partitions, String options) {
    session.execute("CREATE TABLE t (id int NOT NULL, s text) PARTITION BY RANGE (id)");
    for (int i = 0; i < partitions; i++) {
      session.execute(
          "CREATE TABLE t%d PARTITION OF t FOR VALUES FROM (%d) TO (%d) %s"
              .formatted(i, i * ROWS_EACH, (i + 1) * ROWS_EACH, options));
      session.execute(
          "INSERT INTO t SELECT g, repeat(md5(g::text), 12) FROM generate_series(?::int, ?::int) g",
          i * ROWS_EACH,
          (i + 1) * ROWS_EACH - 1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "WHERE id % 7 <> 3", "WHERE upper(s) <> ''"})
  void the_values_of_a_finished_partition_can_be_collected(String condition) {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      create(session, 12, "");
      try (SqlResult result = session.execute("SELECT id, s FROM t " + condition)) {
        Object[] row;
        do {
          row = result.next();
        } while ((Long) row[0] < ROWS_EACH - 1);
        WeakReference<Object> value = new WeakReference<>(row[1]);
        while ((Long) row[0] < 10 * ROWS_EACH) {
          row = result.next();
        }
        System.gc();
        assertTrue(value.refersTo(null));
      }
    }
  }

  @Test
  void a_filter_is_charged_for_one_partition_at_a_time(@TempDir Path directory) {
    try (Database database =
            Database.owning(Varve.open(directory, StoreOptions.defaults().with("memory", "8MiB")));
        Session session = database.session()) {
      create(session, 40, "WITH (engine = columnar)");
      assertEquals(
          "[[0]]",
          session
              .execute("SELECT count(*) FROM t WHERE s LIKE '%x%' OR reverse(s) = s")
              .toList()
              .toString());
    }
  }
}

package dev.varve.compatibility;

import static dev.varve.compatibility.SqlClient.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.sql.session.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares each release's half-applied commit with the same transaction in memory.
@NullMarked
final class StagedStoreTest {
  static List<Release> releases() throws IOException {
    return Release.with(StagedStore.FILE);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void commit_is_whole_before_and_after_it_is_applied(Release release, @TempDir Path directory)
      throws Exception {
    release.unpack(StagedStore.FILE, directory);
    try (Database expected = Database.inMemory()) {
      StagedStore.fill(expected);
      try (Database staged = Database.owning(Varve.builder(directory).readOnly().open())) {
        assertTrue(StagedStore.stagedEntries(staged.store()) > 0);
        assertSameRows(expected, staged);
      }
      try (Database applied = Database.owning(Varve.open(directory))) {
        Waits.untilNo(
            () -> StagedStore.stagedEntries(applied.store()) == 0 ? null : "still staged");
        assertSameRows(expected, applied);
        assertEquals(List.of(), applied.verify().problems());
      }
    }
  }

  private static void assertSameRows(Database expected, Database actual) throws SQLException {
    for (String table : List.of("items", "logged", "wide", "series")) {
      assertEquals(List.of("3600"), run(actual, "SELECT count(*) FROM " + table), table);
      String rows = "SELECT id, n, s FROM " + table + " ORDER BY n";
      assertIterableEquals(run(expected, rows), run(actual, rows), table);
    }
  }
}

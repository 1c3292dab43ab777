package dev.varve.compatibility;

import static dev.varve.compatibility.SqlClient.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.sql.session.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Repairs the sequences of each release's store.
final class LostPositionsTest {
  static List<Release> releases() throws IOException {
    return Release.with(LostPositions.FILE);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void a_reader_reports_the_lost_position_and_a_writer_repairs_it(
      Release release, @TempDir Path directory) throws Exception {
    release.unpack(LostPositions.FILE, directory);
    try (Database reader = Database.owning(Varve.builder(directory).readOnly().open())) {
      List<String> notices = reader.verify().notices();
      assertTrue(
          notices.size() == 1 && notices.getFirst().contains("erased_id_seq"), notices::toString);
    }
    for (int id = 4; id <= 5; id++) {
      try (Database database = LostPositions.open(directory)) {
        assertEquals(List.of(), database.verify().notices());
        for (String table : List.of("unread", "erased")) {
          assertEquals(
              List.of("" + id),
              run(database, "INSERT INTO " + table + " DEFAULT VALUES RETURNING id"));
        }
      }
    }
  }
}

package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// A rule that no longer applies, or a wrong estimate, changes no result. This test therefore
/// compares whole plans, with their estimated and actual rows. After an intended change, run it
/// with `-Dvarve.record=true` and read the diff.
@Tag("slow")
final class RecordedPlansTest {
  private static final Path FILE =
      Path.of("src/test/resources/dev/varve/sql/query/recorded-plans.txt");

  @Test
  void plans_and_estimates_are_as_recorded() throws IOException {
    List<Executable> checks = new ArrayList<>();
    StringBuilder all = new StringBuilder();
    try (TestDatabase db = new TestDatabase()) {
      for (String recorded : Files.readString(FILE).split("(?m)^(?! )", -1)) {
        String sql = recorded.lines().findFirst().orElse("");
        String actual = sql + "\n" + play(db, sql);
        all.append(actual);
        checks.add(() -> assertEquals(recorded, actual));
      }
    }
    if (Boolean.getBoolean("varve.record")) {
      Files.writeString(FILE, all);
    } else {
      assertAll(checks);
    }
  }

  private static String play(TestDatabase db, String sql) {
    if (!sql.startsWith("SELECT") && !sql.startsWith("WITH")) {
      db.run(sql);
      return "";
    }
    return String.join("\n", db.rows("EXPLAIN ANALYZE " + sql))
        .replaceAll(",? time=[\\d.]+ ?ms|\nTotal:.*", "")
        .indent(2);
  }
}

package dev.varve.cli;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the outputs that the manual shows. `BridgeTest` does so for the robot tutorial.
@Timeout(600)
@Tag("slow")
final class ManualOutputTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tutorials/java.md",
        "tutorials/memory.md",
        "data/loading.md",
        "reference/cli.md",
        "reference/ddl.md",
        "reference/types.md",
        "search/search.md",
        "search/spatial.md",
        "sql/queries.md",
        "sql/roles.md",
        "sql/routines.md",
        "sql/schemas.md",
        "sql/tables.md",
        "sql/transactions.md",
        "data/motedb.md",
        "time-series/roll-ups.md",
        "time-series/time-series.md"
      })
  void examples_print_what_the_page_shows(String page) throws Exception {
    try (Transcript transcript = new Transcript(page, "store", directory)) {
      transcript.check();
    }
  }

  @Test
  @Tag("acceptance")
  void the_server_tutorial_runs_with_psql_and_redis_cli() throws Exception {
    examples_print_what_the_page_shows("tutorials/server.md");
  }
}

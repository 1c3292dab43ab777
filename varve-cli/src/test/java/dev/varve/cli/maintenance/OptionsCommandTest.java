package dev.varve.cli.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cli.Ran;
import dev.varve.kv.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `varve options`.
class OptionsCommandTest {
  @TempDir Path directory;

  private Ran run(String arguments) {
    return Ran.withInput(
        "", ("options " + arguments + " -d=" + directory.resolve("s")).split(" +"));
  }

  @Test
  void changes_are_saved_and_keep_the_other_options() {
    assertEquals(0, run("disk=16MiB").code());
    assertEquals(0, run("lanes=2").code());
    assertTrue(run("").text().contains("disk=16MiB"));
    assertTrue(run("--json").text().contains("{\"option\":\"lanes\",\"value\":\"2\"}"));
    try (Store store = Varve.open(directory.resolve("s"))) {
      assertEquals(16 << 20, store.diskSpace().capacityBytes());
    }
    assertFalse(run("disk=0").text().contains("disk"));
  }

  @Test
  void bound_from_a_jdbc_url_is_saved() throws SQLException {
    DriverManager.getConnection("jdbc:varve:" + directory.resolve("s") + "?disk=24MiB").close();
    assertTrue(run("").text().contains("disk=24MiB"));
  }

  @Test
  void bad_input_creates_nothing() {
    for (String bad : new String[] {"disk", "disk=1MiB", "dsk=1GiB", "disk=much"}) {
      assertEquals(2, run(bad).code(), bad);
    }
    assertFalse(Files.exists(directory.resolve("s")));
  }
}

package dev.varve.sql.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Runs each `# section` of the script resources on a new database.
@Tag("slow")
class ScriptTest {
  @TestFactory
  List<DynamicTest> scripts() throws IOException {
    List<DynamicTest> tests = new ArrayList<>();
    for (String name :
        List.of(
            "functions",
            "schema",
            "constraints",
            "transactions",
            "series",
            "shapes",
            "hypertables",
            "motedb",
            "catalog",
            "applications")) {
      try (InputStream in = getClass().getResourceAsStream(name + ".txt")) {
        for (String section : new String(in.readAllBytes(), UTF_8).substring(2).split("\n# ", -1)) {
          String[] parts = section.split("\n", 2);
          tests.add(DynamicTest.dynamicTest(name + ": " + parts[0], () -> Scripts.check(parts[1])));
        }
      }
    }
    return tests;
  }
}

package dev.varve.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// No command lets a name control the terminal or break a line.
final class EscapedNamesTest {
  private static final String NAME = "a\033[31m\nb\u009b";
  private static final String ESCAPED = "a\\x1b[31m\\nb\\xc2\\x9b";

  @TempDir Path directory;

  private Ran run(String line, String... more) {
    return Ran.varve(
        Stream.of(List.of("-d", directory.toString()), List.of(line.split(" ", -1)), List.of(more))
            .flatMap(List::stream)
            .map(word -> word.replace("NAME", NAME))
            .toArray(String[]::new));
  }

  private static void assertHarmless(Ran ran) {
    String all = ran.text() + ran.err();
    assertFalse(all.contains("\033") || all.contains("\u009b") || all.contains("m\nb"), all);
  }

  @Test
  @Tag("slow")
  void results_and_errors_escape_names() {
    run("put -k NAME k v");
    run("sql", "CREATE TABLE \"NAME\" (\"NAME\" int)");
    for (String line :
        List.of(
            "changes --consumer NAME",
            "consumers",
            "keyspaces",
            "stats",
            "doctor",
            "get -k none k",
            "get -k NAME k --at NAME",
            "switch -k NAME --engine btree",
            "compact -k NAME",
            "load NAME.csv -k t",
            "scan --NAME -k t",
            "drop -k NAME")) {
      Ran ran = run(line);
      assertHarmless(ran);
      assertTrue(ran.toString().contains(ESCAPED), line + "\n" + ran);
    }
    assertHarmless(run("snapshots create NAME"));
    assertHarmless(run("sql", "SHOW TABLES; SELECT * FROM \"NAME\"; SELECT \"NAME\""));
    assertFalse(run("get -k NAME k --verbose").err().contains("\033"));
  }

  @Test
  void json_escapes_names_without_changing_them() {
    run("put -k NAME k v");
    Ran ran = run("count -k NAME --json");
    assertEquals("{\"keyspace\":\"a\\u001B[31m\\nb\\u009b\",\"count\":1}\n", ran.text());
    assertHarmless(run("sql --json", "SELECT 1 AS \"NAME\""));
  }
}

package dev.varve.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Checks that `testing/bench`, the benchmarks and the manual agree.
@DisabledOnOs(OS.WINDOWS)
final class BenchCommandTest {
  private static final Path ROOT = Path.of("..", "..");
  private static final Path SCRIPT = ROOT.resolve("testing/bench");

  @Test
  void the_key_value_section_lists_exactly_the_rows() throws Exception {
    Set<String> rows = new TreeSet<>(Set.of("all"));
    Rows.all().forEach(row -> rows.add(row.name()));
    String list = run(0);
    assertEquals(rows, matches("(?m)^  (\\S+)", list.substring(0, list.indexOf("\nComponents"))));
  }

  @Test
  void every_class_that_the_script_runs_has_a_main_method() throws IOException {
    Set<String> classes = matches("(dev\\.varve[\\w.]+\\.[A-Z]\\w+)", Files.readString(SCRIPT));
    assertFalse(classes.isEmpty());
    for (String name : classes) {
      List<Path> sources =
          Stream.of(
                  "testing/varve-bench/src/main",
                  "testing/varve-bench/src/test",
                  "testing/varve-bench-peers/src/test",
                  "testing/varve-lifetime/src/test",
                  "varve-sql/src/test",
                  "varve-cluster/src/test")
              .map(tree -> ROOT.resolve(tree + "/java/" + name.replace('.', '/') + ".java"))
              .filter(Files::exists)
              .toList();
      assertEquals(1, sources.size(), name);
      assertTrue(Files.readString(sources.getFirst()).contains(" void main("), name);
    }
  }

  @Test
  void the_manual_names_only_listed_benchmarks() throws Exception {
    Set<String> named = new TreeSet<>();
    try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        named.addAll(matches("testing/bench ([a-z][\\w-]*)", Files.readString(page)));
      }
    }
    assertFalse(named.isEmpty());
    named.removeAll(matches("(?m)^  (\\S+)", run(0)));
    assertEquals(Set.of(), named);
  }

  @Test
  void an_unknown_name_is_rejected_before_anything_is_built() throws Exception {
    assertTrue(run(2, "tpc.").startsWith("bench: there is no benchmark 'tpc.'"));
  }

  private static Set<String> matches(String regex, String text) {
    return Pattern.compile(regex)
        .matcher(text)
        .results()
        .map(match -> match.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static String run(int exitCode, String... arguments) throws Exception {
    Process script =
        new ProcessBuilder(
                Stream.concat(Stream.of(SCRIPT.toString()), Stream.of(arguments)).toList())
            .redirectErrorStream(true)
            .start();
    String output = script.inputReader().readAllAsString();
    assertEquals(exitCode, script.waitFor(), output);
    return output;
  }
}

package dev.varve.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks the direction of imports, and that picocli can reach the options.
@Tag("slow")
final class ArchitectureTest {
  private static final Path SOURCES = Path.of("src/main/java");

  /// A package may use only those before it. The root is last.
  private static final List<String> ORDER =
      List.of(
          (".text .console .input .workbook .load .sql .sqlite .command .transfer .query"
                  + " .maintenance .diagnosis .backup .encryption .upgrade .record .server .cluster"
                  + " .plugin .bench .quickstart ")
              .split(" ", -1));

  /// A qualified name that is not in a string. The first in a file is its package.
  private static final Pattern NAME =
      Pattern.compile("(?<![\"/])dev\\.varve\\.cli((?:\\.[a-z]+)*)");

  private static List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(SOURCES.resolve("dev"))) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  private static List<String> packagesIn(Path file) throws IOException {
    Matcher names = NAME.matcher(Files.readString(file));
    return names.results().map(name -> name.group(1)).toList();
  }

  @Test
  void packages_use_only_lower_packages() throws IOException {
    Set<String> found = new TreeSet<>();
    List<String> violations = new ArrayList<>();
    for (Path file : files()) {
      List<String> named = packagesIn(file);
      found.add(named.getFirst());
      named.stream()
          .filter(used -> ORDER.indexOf(used) > ORDER.indexOf(named.getFirst()))
          .forEach(used -> violations.add(file + " uses dev.varve.cli" + used));
    }
    assertEquals(new TreeSet<>(ORDER), found);
    assertEquals(List.of(), violations);
  }

  /// The other tests run on the class path, where every package is open.
  @Test
  void the_module_opens_each_package_that_uses_picocli() throws IOException {
    String module = Files.readString(SOURCES.resolve("module-info.java"));
    for (Path file : files()) {
      assertTrue(
          !Files.readString(file).contains("import picocli.")
              || module.contains("opens dev.varve.cli" + packagesIn(file).getFirst() + " to"),
          file::toString);
    }
  }
}

package dev.varve.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the current classes and names with those of each release.
final class ApiTest {
  private static final Path ROOT = Path.of("../..");
  private static final String IMPORT_PACKAGE = "foreign.";

  static List<Release> withApi() throws IOException {
    return Release.with(PublicApi.FILE);
  }

  static List<Release> withNames() throws IOException {
    return Release.with(PublicNames.FILE);
  }

  @ParameterizedTest
  @MethodSource("withApi")
  void released_api_is_intact(Release release) throws Exception {
    assertIntact(release, false);
  }

  @Test
  void released_api_of_varve_import_is_intact() throws Exception {
    assumeTrue(
        getClass().getClassLoader().getResource("dev/varve/foreign") != null,
        "varve-import is built only with -Pimport");
    for (Release release : withApi()) {
      assertIntact(release, true);
    }
  }

  private static void assertIntact(Release release, boolean ofImport) throws Exception {
    List<String> released =
        Files.readAllLines(release.file(PublicApi.FILE)).stream()
            .filter(line -> line.startsWith(IMPORT_PACKAGE) == ofImport)
            .toList();
    assertEquals("", String.join("\n", PublicApi.breaks(released, PublicApi.current(released))));
  }

  @ParameterizedTest
  @MethodSource("withNames")
  void released_commands_flags_and_settings_exist(Release release) throws IOException {
    List<String> missing = new ArrayList<>(Files.readAllLines(release.file(PublicNames.FILE)));
    missing.removeAll(PublicNames.all());
    assertEquals(List.of(), missing);
  }

  @Test
  void core_exports_its_public_packages() throws IOException {
    assertEquals(
        new TreeSet<>(PublicTypes.CORE_PACKAGES),
        find("exports ([\\w.]+);", ROOT.resolve("varve-core/src/main/java/module-info.java")));
  }

  @Test
  void manual_lists_the_public_classes() throws IOException {
    Path page = ROOT.resolve("docs/operations/compatibility.md");
    Set<String> listed = new TreeSet<>();
    for (String row : find("(?m)^\\| `dev\\.varve\\.([\\w.]+` \\| `[A-Z].*) \\|$", page)) {
      String[] cells = row.replace("`", "").split(" \\| ", 2);
      Pattern.compile(", ").splitAsStream(cells[1]).forEach(n -> listed.add(cells[0] + "." + n));
    }
    Set<String> expected = new TreeSet<>(PublicTypes.DOCUMENTED);
    expected.addAll(released());
    // A nested class is covered by the class around it, unless that is internal.
    expected.removeIf(
        name -> isCore(name) || (name.contains("$") && listed.contains(name.split("\\$", 2)[0])));
    assertEquals(
        expected.stream().map(name -> name.replace('$', '.')).sorted().toList(),
        List.copyOf(listed));
    assertTrue(PublicTypes.CORE_PACKAGES.stream().allMatch(find("`([\\w.]+)`", page)::contains));
  }

  @Test
  void examples_use_only_public_classes() throws IOException {
    Set<String> used = new TreeSet<>();
    for (Path file : Release.filesBelow(ROOT.resolve("examples"))) {
      if (file.toString().endsWith(".java")) {
        used.addAll(find("import (?:static )?dev\\.varve\\.((?:[a-z]\\w*\\.)*[A-Z]\\w*)", file));
      }
    }
    assertTrue(used.contains("Varve"), used::toString);
    used.removeIf(ApiTest::isCore);
    used.removeAll(released());
    used.removeAll(PublicTypes.DOCUMENTED);
    assertEquals(Set.of(), used, "add these to PublicTypes.DOCUMENTED");
  }

  private static Set<String> released() throws IOException {
    Set<String> types = new TreeSet<>();
    for (Release release : withApi()) {
      types.addAll(PublicApi.owners(Files.readAllLines(release.file(PublicApi.FILE))));
    }
    return types;
  }

  private static boolean isCore(String name) {
    String full = PublicTypes.PREFIX + name;
    return PublicTypes.CORE_PACKAGES.contains(full.substring(0, full.lastIndexOf('.')));
  }

  private static Set<String> find(String pattern, Path file) throws IOException {
    Set<String> found = new TreeSet<>();
    Pattern.compile(pattern)
        .matcher(Files.readString(file))
        .results()
        .forEach(match -> found.add(match.group(1)));
    return found;
  }
}

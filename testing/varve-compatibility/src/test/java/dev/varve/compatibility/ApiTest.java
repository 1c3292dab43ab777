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
import org.junit.jupiter.api.Tag;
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
  @Tag("slow")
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
  void manual_lists_the_public_classes() throws Exception {
    Set<String> listed = PublicTypes.listed();
    Set<String> missing = released();
    // A nested class is covered by the class around it, unless that is internal.
    missing.removeIf(
        name -> isCore(name) || listed.contains(name) || listed.contains(name.split("\\$", 2)[0]));
    assertEquals(Set.of(), missing);
    for (String name : listed) {
      if (!name.startsWith(IMPORT_PACKAGE)) {
        assertTrue(PublicApi.isPublic(PublicApi.load(name)), name);
      }
    }
    assertTrue(find("`([\\w.]+)`", PublicTypes.MANUAL).containsAll(PublicTypes.CORE_PACKAGES));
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
    used.removeAll(PublicTypes.listed());
    assertEquals(Set.of(), used, "add these to " + PublicTypes.MANUAL);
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

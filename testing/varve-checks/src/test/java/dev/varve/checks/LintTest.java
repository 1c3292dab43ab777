package dev.varve.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class LintTest {
  @TempDir Path module;

  @ParameterizedTest
  @ValueSource(strings = {"main", "test"})
  void a_warning_is_a_finding(String set) throws IOException {
    String findings = lint(set, "private int count;");
    assertTrue(findings.contains("[UnusedVariable]"), findings);
  }

  /// The package's annotation is only in a class file, as it is for a package that has not changed.
  @Test
  void nulls_are_checked_except_in_tests() throws IOException {
    String findings = lint("main", "String name() { return null; }");
    assertTrue(findings.contains("[NullAway]"), findings);
    assertEquals("", lint("test", "String name() { return null; }"));
  }

  @Test
  void nullable_results_of_unchanged_classes_are_known() throws IOException {
    String findings = lint("main", "int of(TestMethod m) { return m.obstacle().length(); }");
    assertTrue(findings.contains("[NullAway]"), findings);
    assertEquals("", lint("main", "int of(TestMethod m) { return m.name().length(); }"));
  }

  private String lint(String set, String member) throws IOException {
    Path target = Files.createDirectories(module.resolve("target"));
    Files.writeString(target.resolve("test.classpath"), System.getProperty("java.class.path"));
    Path file = Files.createDirectories(module.resolve("src/" + set + "/java")).resolve("A.java");
    Files.writeString(file, "package dev.varve.checks; class A { " + member + " }");
    return Lint.findings(List.of(file.toString()));
  }
}

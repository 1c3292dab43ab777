package dev.varve.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
final class PartsTest {
  private static final String CLASSES =
      """
      interface Contract { @Test @Tag("other") @Tag("slow") default void inherited() {} }
      class ATest implements Contract { @Test void fast() {} }
      @Tag("slow") class BTest { @Nested class Inner { @Test void nested() {} } }
      @Tag("slow") class CTest {
        @Test void one() {}
        @Test @Tag("soak") void two() {}
        @Test @Tag("acceptance") void three() {}
      }
      """;
  private static final String RULES =
      """
      # A comment
      slow    slow        2  ^m/
      outside acceptance  1  ^m/
      long    soak        0  CTest#two
      rest    soak        0  ^m/
      """;

  @TempDir Path checkout;

  @Test
  void each_test_is_in_the_first_matching_part_of_its_tier() throws IOException {
    Parts parts = new Parts(RULES, find(CLASSES));
    assertEquals(List.of(), parts.problems(_ -> true));
    assertEquals(List.of("slow m ATest", "slow m BTest", "slow m CTest"), parts.part("slow"));
    assertEquals(List.of("soak m CTest#two"), parts.part("long"));
    assertEquals(List.of("soak m ATest", "soak m BTest", "soak m CTest#one"), parts.part("rest"));
  }

  @Test
  void consecutive_shares_cover_every_class() throws IOException {
    Parts parts = new Parts(RULES, find(CLASSES));
    assertEquals(List.of("slow m ATest", "slow m CTest", "acceptance m CTest"), parts.share(40));
    assertEquals(List.of("slow m BTest", "acceptance m CTest"), parts.share(41));
  }

  @ParameterizedTest
  @CsvSource({
    "class Misnamed { @Test void lost() {} }, neither named",
    "class DTest { class Inner { @Test void lost() {} } }, neither named",
    "class DTest { @Disabled @Test void lost() {} }, @Disabled"
  })
  void a_test_that_maven_skips_is_reported(String source, String reason) throws IOException {
    assertProblem(
        "#lost .*" + reason, new Parts(RULES, find(CLASSES + source)).problems(_ -> true));
  }

  @Test
  void gaps_in_the_rules_are_reported() throws IOException {
    List<TestMethod> tests = find(CLASSES);
    assertProblem("#fast .*tag it slow", new Parts(RULES, tests).problems(_ -> false));
    assertProblem(
        "#three .*no acceptance rule",
        new Parts(RULES.replace("outside", "#"), tests).problems(_ -> true));
    assertProblem(
        "Gone .*selects no test", new Parts(RULES + "old slow 1 Gone", tests).problems(_ -> true));
  }

  @Test
  void a_rule_with_an_inserted_word_is_rejected() {
    Random random = new Random(1);
    for (int round = 0; round < 500; round++) {
      StringBuilder rule = new StringBuilder("part slow 12 ^m/");
      rule.insert(random.nextInt(rule.length()), " " + (char) random.nextInt('!', 127) + " ");
      assertThrows(IllegalArgumentException.class, () -> new Parts(rule.toString(), List.of()));
    }
  }

  private static void assertProblem(String pattern, List<String> problems) {
    assertEquals(1, problems.size(), problems::toString);
    assertTrue(problems.getFirst().matches(".*" + pattern + ".*"), problems::toString);
  }

  private List<TestMethod> find(String classes) throws IOException {
    Path source = checkout.resolve("Tests.java");
    Files.writeString(source, "import org.junit.jupiter.api.*;\n" + classes);
    String[] arguments = {
      "-proc:none", "-d", checkout + "/m/target/test-classes", source.toString()
    };
    assertEquals(
        0, ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments));
    return TestFinder.find(checkout, List.of("m"));
  }
}

package dev.varve.sql.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Plays the SQL scripts under each [Configuration]. See `docs/internals/harnesses.md`.
@NullMarked
class ReplayTest {
  /// The script that reaches every path that a configuration forces.
  private static final String FAST_PATHS = "fast-paths.sql";

  /// The script about what a data shard must know of a session and its catalog.
  private static final String ROW_CONTEXT = "row-context.sql";

  private static final Pattern EXCLUSION =
      Pattern.compile("# (Not|From here not) under ([A-Z_, ]+): \\S.*");
  private static final Pattern NESTED = Pattern.compile("'[^']*'|\\([^()']*\\)");

  static List<Configuration> configurations() {
    return Stream.of(Configuration.values())
        .filter(each -> each.name().matches(System.getProperty("varve.configuration", ".*")))
        .toList();
  }

  static List<Arguments> cases() throws IOException {
    List<Arguments> cases = new ArrayList<>();
    for (Configuration configuration : configurations()) {
      Set<String> names = new LinkedHashSet<>(SqlScriptsTest.share(configuration.name()));
      if (configuration.isCoveredBy(Configuration.DISTRIBUTED)) {
        SqlScriptsTest.names().stream().filter(ROW_CONTEXT::equals).forEach(names::add);
      }
      for (String name : names) {
        cases.add(Arguments.of(configuration, name));
      }
    }
    return cases;
  }

  @ParameterizedTest
  @MethodSource("cases")
  @Tag("slow")
  void results_match_the_script(Configuration configuration, String name)
      throws IOException, SQLException {
    play(configuration, configuration.newTuning(), name);
  }

  @ParameterizedTest
  @MethodSource("configurations")
  @Tag("slow")
  void a_configuration_reaches_the_paths_that_it_forces(Configuration configuration)
      throws IOException, SQLException {
    Tuning tuning = configuration.newTuning();
    VarveInterpreter first = play(configuration, tuning, FAST_PATHS).getFirst();
    List<Enum<?>> missed = new ArrayList<>(configuration.forced.keySet());
    missed.addAll(configuration.disabled());
    missed.removeIf(tuning.marks::wasHit);
    assertEquals(List.of(), missed);
    assertEquals(
        configuration.forced.isEmpty() && configuration.disabled().isEmpty(), first.detours > 0);
    if (first instanceof DistributedInterpreter shards) {
      assertEquals(1, shards.tables());
    }
  }

  @Test
  void every_threshold_is_forced() {
    Set<Threshold> unforced = EnumSet.allOf(Threshold.class);
    Stream.of(Configuration.values()).forEach(each -> unforced.removeAll(each.forced.keySet()));
    assertEquals(Set.of(), unforced);
  }

  @Test
  void only_an_outermost_order_by_fixes_the_order_of_rows() {
    assertTrue(isReordered("SELECT rank() OVER (ORDER BY (a)), ' ORDER BY ('", "1; 2", "2; 1"));
    assertFalse(isReordered("SELECT (a), ')' FROM t ORDER BY 1", "1; 2", "2; 1"));
    assertFalse(isReordered("SELECT a FROM t", "1; 2; 2", "2; 1; 1"));
  }

  /// Returns the interpreter of each section, closed.
  private static List<VarveInterpreter> play(
      Configuration configuration, Tuning tuning, String name) throws IOException, SQLException {
    Script whole = SqlScriptsTest.read(name);
    Script script =
        new Script(
            name,
            whole.lines(),
            whole.sections().stream()
                .map(
                    section ->
                        section.stream()
                            .takeWhile(
                                step -> !isExcluded("From here not", whole, step, configuration))
                            .toList())
                .toList());
    List<VarveInterpreter> played = new ArrayList<>();
    script.check(
        () -> {
          played.add(configuration.interpreter(tuning, script.sections().get(played.size())));
          return played.getLast();
        },
        (step, actual) ->
            isExcluded("Not", script, step, configuration)
                || (configuration.changesPlans() && isPlan(step, actual))
                // PostgreSQL's result is right also where Varve usually differs.
                || step.result().equals(actual)
                || isReordered(step.call(), step.expected(), actual)
                || (played.getLast() instanceof DistributedInterpreter shards
                    && agreesWithTwin(step, shards.twinResult(), actual)));
    return played;
  }

  static boolean agreesWithTwin(Script.Step step, @Nullable String twin, String actual) {
    return twin == null || twin.equals(actual) || isReordered(step.call(), twin, actual);
  }

  private static boolean isExcluded(
      String scope, Script script, Script.Step step, Configuration configuration) {
    Matcher comment = EXCLUSION.matcher(script.lines().get(Math.max(0, step.line() - 1)));
    return comment.matches()
        && comment.group(1).equals(scope)
        && Stream.of(comment.group(2).split(", "))
            .map(Configuration::valueOf)
            .anyMatch(configuration::isCoveredBy);
  }

  private static boolean isPlan(Script.Step step, String actual) {
    return step.call().startsWith("EXPLAIN") && !actual.startsWith("error");
  }

  private static boolean isReordered(String sql, String expected, String actual) {
    String outermost = sql;
    while (NESTED.matcher(outermost).find()) {
      outermost = NESTED.matcher(outermost).replaceAll(" ");
    }
    return !outermost.matches("(?i).*\\bORDER BY\\b.*|(.: )?FETCH .*")
        && rows(expected).equals(rows(actual));
  }

  private static List<String> rows(String result) {
    return Stream.of(result.split("; ")).sorted().toList();
  }
}

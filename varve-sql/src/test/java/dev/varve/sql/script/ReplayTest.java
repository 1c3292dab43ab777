package dev.varve.sql.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.RestartingStore;
import dev.varve.sql.session.RestartingStore.Restart;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Plays the SQL scripts under each [Configuration]. See `docs/internals/harnesses.md`.
@NullMarked
class ReplayTest {
  /// The script that reaches every path that a configuration forces.
  private static final String FAST_PATHS = "fast-paths.sql";

  /// The script about what a data shard must know of a session and its catalog.
  private static final String ROW_CONTEXT = "row-context.sql";

  /// The script whose results depend on what a store keeps beside its rows.
  private static final String STORED_STATE = "stored-state.sql";

  /// The configurations that a restarting replay draws from, for what no threshold chooses.
  private static final List<Configuration> BASES =
      List.of(
          Configuration.MINIMUM,
          Configuration.SEPARATE,
          Configuration.ENGINES,
          Configuration.PARALLEL,
          Configuration.SEGMENTS);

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

  static List<String> restartedScripts() throws IOException {
    return SqlScriptsTest.share("restarts");
  }

  @ParameterizedTest
  @MethodSource("restartedScripts")
  @Tag("slow")
  void results_survive_restarts_under_random_thresholds(String name)
      throws IOException, SQLException {
    Random random = new Random(Samples.seed() + name.hashCode());
    playWithRestarts(name, BASES.get(random.nextInt(BASES.size())), random.nextLong(), null);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void stored_state_survives_each_kind_of_restart(Restart how) throws IOException, SQLException {
    playWithRestarts(
        STORED_STATE, Configuration.MINIMUM, Samples.seed() + how.name().hashCode(), how);
  }

  private static void playWithRestarts(
      String name, Configuration base, long seed, @Nullable Restart how)
      throws IOException, SQLException {
    List<RestartingStore> disks = new ArrayList<>();
    try {
      play(
          name,
          excluded -> excluded == base || excluded == Configuration.STAGING,
          true,
          section -> {
            disks.add(new RestartingStore(seed));
            return new RestartingInterpreter(base, disks.getLast(), how, section);
          });
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(name + " under " + base + " and " + disks.getLast(), e);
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

  private static List<VarveInterpreter> play(
      Configuration configuration, Tuning tuning, String name) throws IOException, SQLException {
    return play(
        name,
        configuration::isCoveredBy,
        configuration.changesPlans(),
        section -> configuration.interpreter(tuning, section));
  }

  /// Returns the interpreter of each section, closed.
  ///
  /// @param applies whether a script's exclusion of a configuration applies
  private static List<VarveInterpreter> play(
      String name,
      Predicate<Configuration> applies,
      boolean changesPlans,
      Function<List<Script.Step>, VarveInterpreter> interpreters)
      throws IOException, SQLException {
    Script whole = SqlScriptsTest.read(name);
    Script script =
        new Script(
            name,
            whole.lines(),
            whole.sections().stream()
                .map(section ->
                    section.stream()
                        .takeWhile(step -> !isExcluded("From here not", whole, step, applies))
                        .toList())
                .toList());
    List<VarveInterpreter> played = new ArrayList<>();
    script.check(
        () -> {
          played.add(interpreters.apply(script.sections().get(played.size())));
          return played.getLast();
        },
        (step, actual) ->
            isExcluded("Not", script, step, applies)
                || (changesPlans && isPlan(step, actual))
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
      String scope, Script script, Script.Step step, Predicate<Configuration> applies) {
    Matcher comment = EXCLUSION.matcher(script.lines().get(Math.max(0, step.line() - 1)));
    return comment.matches()
        && comment.group(1).equals(scope)
        && Stream.of(comment.group(2).split(", ")).map(Configuration::valueOf).anyMatch(applies);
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

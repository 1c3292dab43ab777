package dev.varve.sql.script;

import static org.junit.jupiter.api.Assertions.assertAll;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares random scripts with PostgreSQL. `docs/internals/scripts.md` describes their templates.
@Tag("acceptance")
class RandomScriptsTest {
  private static final Path TEMPLATES = Path.of("src/test/resources/dev/varve/sql/templates");
  private static final Pattern RULE = Pattern.compile("<[a-z]+>");
  private static final int STEPS = 12;

  private record Template(
      Map<String, String> rules, String setup, List<String> steps, String state) {
    static Template parse(String text) {
      String[] parts = text.split("\n\n", -1);
      return new Template(
          parts[0]
              .lines()
              .map(line -> line.split(" ", 2))
              .collect(Collectors.toMap(rule -> rule[0], rule -> rule[1])),
          parts[1],
          parts[2].lines().toList(),
          parts[3].strip());
    }

    List<String> section(int seed) {
      Random random = new Random(seed);
      List<String> parts = new ArrayList<>(List.of("## Seed " + seed, setup));
      random.ints(STEPS, 0, steps.size()).forEach(i -> parts.addAll(List.of(steps.get(i), state)));
      return expand(String.join("\n", parts), random)
          .replace(";;", "\n")
          .lines()
          .map(String::strip)
          .toList();
    }

    private String expand(String text, Random random) {
      return RULE.matcher(Choices.expand(text, random))
          .replaceAll(name -> Matcher.quoteReplacement(expand(rules.get(name.group()), random)));
    }
  }

  static List<String> names() throws IOException {
    return SqlScriptsTest.names(TEMPLATES).stream().map(name -> name.replace(".txt", "")).toList();
  }

  @ParameterizedTest
  @MethodSource("names")
  void results_match_postgresql(String name, @TempDir Path directory)
      throws IOException, SQLException {
    Template template = Template.parse(Files.readString(TEMPLATES.resolve(name + ".txt")));
    int first = Integer.getInteger("varve.seed", 0);
    List<String> lines =
        IntStream.range(first, first + Integer.getInteger("varve.random", 2))
            .mapToObj(template::section)
            .flatMap(List::stream)
            .toList();
    try (ReferencePostgres postgres = new ReferencePostgres(directory)) {
      lines =
          Script.parse(name, lines).record(() -> new PostgresInterpreter(postgres.emptyDatabase()));
    }
    // The server rejects statements in a failed transaction, but the session below it does not.
    lines.removeIf(line -> line.endsWith("=> error 25P02"));
    Path recorded =
        Files.write(
            Files.createDirectories(Path.of("target", "random")).resolve(name + ".sql"), lines);
    Script script = Script.parse(recorded.toString(), lines);
    check(script, _ -> new VarveInterpreter());
    if (System.getProperty("varve.configuration") != null) {
      assertAll(
          ReplayTest.configurations().stream()
              .map(
                  each ->
                      () ->
                          check(
                              new Script(each + " " + recorded, script.lines(), script.sections()),
                              section -> each.interpreter(each.newTuning(), section))));
    }
  }

  private static void check(
      Script script, Function<List<Script.Step>, VarveInterpreter> interpreter)
      throws IOException, SQLException {
    Iterator<List<Script.Step>> sections = script.sections().iterator();
    AtomicBoolean diverged = new AtomicBoolean();
    AtomicReference<VarveInterpreter> current = new AtomicReference<>();
    script.check(
        () -> {
          diverged.set(false);
          current.set(interpreter.apply(sections.next()));
          return current.get();
        },
        (step, actual) ->
            bothFail(step, actual)
                || (current.get() instanceof DistributedInterpreter shards
                    && ReplayTest.agreesWithTwin(step, shards.twinResult(), actual))
                || diverged.getAndSet(true)
                || step.result().matches("error (0A|XX)000")
                || actual.startsWith("error 0A000"));
  }

  /// A statement can have several faults. PostgreSQL's `COMMIT` of a failed transaction has no
  /// error.
  private static boolean bothFail(Script.Step step, String actual) {
    return step.result().startsWith("error")
        ? actual.startsWith("error") && !actual.startsWith("error XX")
        : step.call().startsWith("COMMIT") && actual.equals("error 25P02");
  }
}

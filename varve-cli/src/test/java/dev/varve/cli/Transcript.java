package dev.varve.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.function.Executable;

/// Runs the examples of a page of the manual in order, and compares their standard output.
///
/// A `console` block has commands after `$ `, each followed by its output. A `sql` block runs on
/// the page's store, and a `text` block right after it has its output. In an output, `…` stands for
/// the part of a line that varies. Files go to a temporary directory, and servers get free ports.
public final class Transcript implements AutoCloseable {
  private static final Pattern BLOCK =
      Pattern.compile("(?ms)^```(console|sql)\n(.*?)^```\n(?:\n```text\n(.*?)^```)?");
  private static final Pattern SOURCE =
      Pattern.compile("(?s)Save this as `(\\w+\\.java)`.*?```java\n(.*?)```");
  private static final List<String> BEFORE_PATH = List.of("-d", "--backup-dir", "load", "restore");

  /// `output` is null if the page shows none.
  private record Step(String command, String output) {}

  private final Deque<Step> steps = new ArrayDeque<>();
  private final List<Executable> comparisons = new ArrayList<>();
  private final Path directory;
  private final Map<String, Integer> ports =
      Map.of("6379", FreePorts.next(), "5432", FreePorts.next(), "9090", FreePorts.next());
  private Running server;

  public Transcript(String page, String store, Path directory) throws IOException {
    this.directory = directory;
    String text = Files.readString(Path.of("../docs", page));
    for (MatchResult source : SOURCE.matcher(text).results().toList()) {
      Files.writeString(directory.resolve(source.group(1)), source.group(2));
    }
    for (MatchResult block : BLOCK.matcher(text).results().toList()) {
      if (block.group(1).equals("sql")) {
        String sql = block.group(2).replace("\\", "\\\\").replace("\"", "\\\"");
        steps.add(new Step("varve -d " + store + " sql \"" + sql + "\"", block.group(3)));
      } else {
        for (String step : withFreePorts(block.group(2)).substring(2).split("(?m)^\\$ ", -1)) {
          String[] parts = step.split("\n", 2);
          steps.add(new Step(parts[0], parts[1]));
        }
      }
    }
  }

  private String withFreePorts(String text) {
    return Pattern.compile(String.join("|", ports.keySet()))
        .matcher(text)
        .replaceAll(port -> ports.get(port.group()).toString());
  }

  /// Starts the next command, with `source` in place of its WebSocket URL. The caller stops it.
  public Running startRecorder(String source) {
    Step step = steps.remove();
    return start(step, step.command().replaceFirst("ws://\\S+", source));
  }

  private Running start(Step step, String command) {
    Running running = new Running(Map.of(), arguments(command));
    comparisons.add(() -> compare(step, succeeded(step, running.stop())));
    return running;
  }

  /// Runs the remaining examples, and reports every output that differs from the page.
  public void check() throws IOException, InterruptedException {
    for (Step step : steps) {
      if (step.command().matches("varve .* serve .*")) {
        server = start(step, step.command() + withFreePorts(" --port 6379 --http-port 9090"));
        server.awaitOutput();
        continue;
      }
      String output =
          succeeded(
              step,
              step.command().startsWith("varve ")
                  ? Ran.varve(arguments(step.command()).toArray(String[]::new))
                  : inShell(step.command()));
      if (step.output() != null) {
        comparisons.add(() -> compare(step, output));
      }
    }
    assertFalse(comparisons.isEmpty(), "the page shows no output");
    assertAll(comparisons);
  }

  private List<String> arguments(String command) {
    List<String> words = Shell.words(command);
    List<String> arguments = new ArrayList<>();
    for (int i = 1; i < words.size(); i++) {
      boolean path = BEFORE_PATH.contains(words.get(i - 1));
      arguments.add(path ? directory.resolve(words.get(i)).toString() : words.get(i));
    }
    return arguments;
  }

  private Ran inShell(String command) throws IOException, InterruptedException {
    String line =
        command
            .replace(
                "java -cp \"$VARVE_HOME/lib/*\"", "\"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1")
            .replaceFirst("^psql", "psql --no-psqlrc")
            .replaceFirst("^redis-cli", "redis-cli --no-raw");
    Path errors = directory.resolve("errors");
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", line).directory(directory.toFile());
    shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
    shell.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    Process process = shell.redirectError(errors.toFile()).start();
    byte[] output = process.getInputStream().readAllBytes();
    return new Ran(process.waitFor(), output, Files.readString(errors, UTF_8));
  }

  private String succeeded(Step step, Ran ran) {
    assertEquals(0, ran.code(), step.command() + "\n" + ran);
    return ran.text().replace(directory + "/", "");
  }

  private static void compare(Step step, String output) {
    String pattern = Pattern.quote(squeezed(step.output())).replace("…", "\\E.*\\Q");
    assertTrue(squeezed(output).matches(pattern), step.command() + "\nprinted\n" + output);
  }

  /// Column widths follow the values that vary.
  private static String squeezed(String text) {
    return text.replaceAll(" +", " ").replaceAll(" ?\n ?", "\n").strip();
  }

  @Override
  public void close() {
    if (server != null) {
      server.close();
    }
  }
}

package dev.varve.rigs;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Runs every rig, each for its share of the time, with one seed after another, in a process of its
/// own; and writes down what came of it.
@Command(name = "all", description = "Runs every rig, and writes the evidence.")
final class AllCommand implements Callable<Integer> {
  /** One run of each rig: short, so that there are many seeds. */
  private static final List<List<String>> RUNS =
      List.of(
          List.of("crash", "--stride", "397"),
          List.of("error", "--stride", "499", "--steps", "120"),
          List.of("damage", "--stride", "2003", "--steps", "60"),
          List.of("fuzz", "--attempts", "2000", "--steps", "60"),
          List.of("metamorphic", "--steps", "500"),
          List.of("kill", "--rounds", "20"),
          List.of("transactions", "--transactions", "5000", "--kills", "8"),
          List.of("power", "--rounds", "10"),
          List.of("syscall", "--rounds", "20"),
          List.of("exhaust", "--rounds", "3"),
          List.of("storm", "--rounds", "20"),
          List.of("soak", "--entries", "200000", "--seconds", "20"));

  private static final Pattern FIGURE = Pattern.compile("([\\d,]+) ([^,]+)(?:, |$)");

  @Option(
      names = "--minutes",
      description = "in all (${DEFAULT-VALUE}); each rig runs once at least")
  private int minutes = 10;

  @Option(names = "--seed", description = "the first one (${DEFAULT-VALUE})")
  private long seed = 1;

  @Option(names = "--write", description = "the file that the evidence goes to")
  private @Nullable Path evidence;

  @Override
  public Integer call() throws IOException {
    Map<String, Evidence.Figures> figures = new LinkedHashMap<>();
    long shareNanos = TimeUnit.MINUTES.toNanos(minutes) / RUNS.size();
    boolean isSound = true;
    for (List<String> run : RUNS) {
      String rig = run.getFirst();
      Evidence.Figures own = new Evidence.Figures();
      figures.put(rig, own);
      long begun = System.nanoTime();
      long longest = 0;
      do {
        long from = System.nanoTime();
        isSound &= run(run, seed + own.runs(), own);
        longest = Math.max(longest, System.nanoTime() - from);
      } while (isSound && System.nanoTime() - begun + longest < shareNanos);
      own.took(System.nanoTime() - begun);
      System.out.println("all: " + rig + ": " + own);
      if (!isSound) {
        // What repeats it stands above.
        return 1;
      }
    }
    if (evidence != null) {
      Files.writeString(evidence, Evidence.text(figures));
      System.out.println("all: written to " + evidence);
    }
    return 0;
  }

  /** One process; answers whether it found nothing. */
  private static boolean run(List<String> run, long seed, Evidence.Figures figures)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx2g",
                "-Dvarve.invariants=true",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
    command.addAll(run);
    command.addAll(List.of("--seed", Long.toString(seed)));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        System.out.println(line);
        if (line.startsWith(run.getFirst()) && line.endsWith(" violations")) {
          Matcher figure = FIGURE.matcher(line.substring(line.indexOf(": ") + 2));
          while (figure.find()) {
            figures.add(figure.group(2), Long.parseLong(figure.group(1).replace(",", "")));
          }
        }
      }
      figures.endRun();
      return process.waitFor() == 0;
    } catch (InterruptedException e) {
      throw new IllegalStateException("a rig is not interrupted", e);
    }
  }
}

package dev.varve.mutation;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Runs PIT on a built checkout, and prints each area's share of detected mutants and its
/// survivors.
///
/// The arguments are the checkout and a regular expression for the names of the areas.
public final class Mutations {
  private static final Set<String> DETECTED = Set.of("KILLED", "TIMED_OUT", "MEMORY_ERROR");

  /// These tests read class files or start other JVMs, which a mutant does not reach.
  private static final String BLIND_TESTS =
      "*.ArchitectureTest,*.SmallHeapTest,*.FootprintTest,*.LargeSortTest";

  private Mutations() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    Path root = Path.of(args[0]).toAbsolutePath();
    List<Area> chosen = Area.ALL.stream().filter(area -> area.name().matches(args[1])).toList();
    if (chosen.isEmpty()) {
      throw new IllegalArgumentException(
          args[1] + " matches none of " + Area.ALL.stream().map(Area::name).toList());
    }
    for (String module : chosen.stream().map(Area::module).distinct().toList()) {
      List<Area> areas = chosen.stream().filter(area -> area.module().equals(module)).toList();
      List<Mutant> mutants = run(root, root.resolve(module), areas);
      areas.forEach(area -> print(area, mutants));
    }
  }

  /// A line of PIT's CSV report.
  private record Mutant(String className, String description, boolean detected) {
    static Mutant parse(String line) {
      String[] fields = line.split(",", -1);
      String change = fields[2].substring(fields[2].lastIndexOf('.') + 1);
      return new Mutant(
          fields[1],
          fields[0] + ":" + fields[4] + " " + change + " " + fields[5],
          DETECTED.contains(fields[5]));
    }
  }

  private static String classPath(Path module) throws IOException {
    Path target = module.resolve("target");
    return target.resolve("test-classes")
        + ","
        + target.resolve("classes")
        + ","
        + Files.readString(target.resolve("test.classpath")).replace(File.pathSeparator, ",");
  }

  private static List<Mutant> run(Path root, Path module, List<Area> areas)
      throws IOException, InterruptedException {
    Path target = module.resolve("target");
    Path report = target.resolve("mutations");
    String mutable = root.resolve("varve-sql/target/classes") + "," + target.resolve("classes");
    String serverTests =
        areas.stream()
            .flatMap(area -> area.serverTests().stream())
            .map(","::concat)
            .collect(joining());
    String libraries =
        classPath(module)
            + (serverTests.isEmpty() ? "" : "," + classPath(root.resolve("varve-cli")));
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    for (String name :
        List.of("varve.oneIn", "varve.seed", "varve.seconds", "varve.places", "java.class.path")) {
      command.add("-D" + name + "=" + System.getProperty(name));
    }
    command.addAll(
        List.of(
            "-XX:TieredStopAtLevel=1",
            "org.pitest.mutationtest.commandline.MutationCoverageReport",
            "--classPath=" + mutable + "," + libraries,
            "--mutableCodePaths=" + mutable,
            "--sourceDirs=src/main/java",
            areas.stream()
                .flatMap(area -> area.prefixes().stream())
                .collect(joining("*,", "--targetClasses=", "*")),
            "--targetTests=dev."
                + module.getFileName().toString().replace('-', '.')
                + "."
                + System.getProperty("varve.tests")
                + serverTests,
            "--excludedTestClasses=" + BLIND_TESTS,
            "--excludedGroups=soak,acceptance",
            "--jvmArgs=-ea,-Xmx1g,-Dvarve.invariants=true,-Duser.timezone=UTC,"
                + "--enable-native-access=ALL-UNNAMED,-XX:TieredStopAtLevel=1,-XX:+UseSerialGC",
            // A timeout counts as a detection, so a slow or cold JVM must not cause one.
            "--timeoutConst=30000",
            "--timeoutFactor=3",
            "--outputFormats=CSV,PROGRESS",
            "--reportDir=" + report));
    if (new ProcessBuilder(command).directory(module.toFile()).inheritIO().start().waitFor() != 0) {
      throw new IOException("PIT failed in " + module);
    }
    return Files.readAllLines(report.resolve("mutations.csv")).stream().map(Mutant::parse).toList();
  }

  private static void print(Area area, List<Mutant> all) {
    List<Mutant> own = all.stream().filter(mutant -> area.contains(mutant.className())).toList();
    List<Mutant> survivors = own.stream().filter(mutant -> !mutant.detected()).toList();
    System.out.printf(
        "%s: %d of %d mutants detected%n", area.name(), own.size() - survivors.size(), own.size());
    survivors.forEach(mutant -> System.out.println("  " + mutant.description()));
  }
}

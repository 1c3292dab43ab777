package dev.varve.robot;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;

/// Starts JVMs with the options of a small device and an application's class path.
final class Child {
  /// A child prints this line when it wants to be killed.
  static final String DONE = "done";

  private static final String NEEDED =
      ".*(varve-(core|sql|search)(/target/classes|[^/]*[^s]\\.jar)"
          + "|/(lucene-|jackson-core|jts-core|sqlite-jdbc)[^/]*\\.jar)";

  private final Path options;
  private final String classPath;

  /// Packs class directories into `work`, because a start-up cache accepts only jars.
  Child(Path options, Path work) throws Exception {
    this.options = options;
    List<String> jars = new ArrayList<>();
    Path own = Path.of(Child.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    jars.add(pack(own, "dev/varve/robot", work.resolve("robot.jar")));
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (entry.matches(NEEDED)) {
        Path path = Path.of(entry);
        jars.add(
            Files.isDirectory(path) ? pack(path, ".", work.resolve(jars.size() + ".jar")) : entry);
      }
    }
    classPath = String.join(File.pathSeparator, jars);
  }

  private static String pack(Path root, String part, Path jar) throws IOException {
    ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
    if (tool.run(System.out, System.err, "cf", jar.toString(), "-C", root.toString(), part) != 0) {
      throw new IOException("cannot write " + jar);
    }
    return jar.toString();
  }

  /// Returns the command that runs a main class with further JVM options.
  List<String> command(List<String> extra, Class<?> main, Object... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("@" + options);
    command.addAll(extra);
    command.addAll(List.of("-cp", classPath, main.getName()));
    for (Object argument : arguments) {
      command.add(argument.toString());
    }
    return command;
  }

  /// Runs a command until it ends, or until it prints [#DONE] and `kill` is set. Returns the
  /// figures that it reported, and as `seconds` the time from its start to that line.
  static Map<String, Double> run(List<String> command, boolean kill) throws Exception {
    Map<String, Double> figures = new HashMap<>();
    long start = System.nanoTime();
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try (BufferedReader lines = process.inputReader()) {
      for (String line; (line = lines.readLine()) != null; ) {
        if (line.equals(DONE)) {
          figures.put("seconds", (System.nanoTime() - start) / 1e9);
          if (kill) {
            return figures;
          }
        } else if (line.matches("[a-z0-9.]+=[0-9.E-]+")) {
          String[] pair = line.split("=", 2);
          figures.put(pair[0], Double.parseDouble(pair[1]));
        }
      }
      if (process.waitFor() != 0) {
        throw new IOException("exit code " + process.exitValue() + " from " + command);
      }
      return figures;
    } finally {
      process.destroyForcibly().waitFor();
    }
  }
}

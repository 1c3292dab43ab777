package dev.varve.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Named sections of steps, with their recorded replies. The module's README has the syntax.
record Script(Path file, Map<String, List<Step>> sections) {
  /// The fixture directory that holds the scripts with their replies.
  static final String RECORDED = "replies";

  static final String WRITE = "write";
  static final String WRITE_AFTER_FLUSH = "write after flush";
  static final String WRITE_IN_DOUBT = "write in doubt";
  static final String READ = "read";
  static final String CHANGE = "change";
  static final String READ_AGAIN = "read again";

  record Step(String text, List<String> reply) {
    String kind() {
      return text.split("[! ]", 2)[0];
    }

    boolean mustFail() {
      return text.startsWith(kind() + "!");
    }

    String argument() {
      return text.substring(text.indexOf(' ') + 1);
    }
  }

  static List<Script> readAll(Path directory, String kind) throws IOException {
    List<Script> scripts = new ArrayList<>();
    Map<String, String> corrections = corrections(directory.resolveSibling("corrections.txt"));
    for (Path file : Release.list(directory)) {
      if (isFor(kind, file)) {
        scripts.add(read(file, corrections));
      }
    }
    return scripts;
  }

  /// Maps the recorded lines that were wrong to the right ones.
  private static Map<String, String> corrections(Path file) throws IOException {
    Map<String, String> corrections = new LinkedHashMap<>();
    List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).startsWith("+ ")) {
        corrections.put(lines.get(i - 1).substring(2), lines.get(i).substring(2));
      }
    }
    return corrections;
  }

  private static Script read(Path file, Map<String, String> corrections) throws IOException {
    Map<String, List<Step>> sections = new LinkedHashMap<>();
    List<Step> steps = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith("[")) {
        steps = new ArrayList<>();
        sections.put(line.substring(1, line.length() - 1), steps);
      } else if (line.startsWith("= ")) {
        steps.getLast().reply().add(corrections.getOrDefault(line.substring(2), line.substring(2)));
      } else if (line.startsWith(" ")) {
        steps.add(new Step(steps.removeLast().text() + " " + line.strip(), new ArrayList<>()));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        steps.add(new Step(line, new ArrayList<>()));
      }
    }
    return new Script(file, sections);
  }

  /// Returns whether a kind of fixture has the script's data. `standalone-*` needs the Java API or
  /// commands that a sharded cluster lacks, and `plain-*` is too large for the other fixtures.
  private static boolean isFor(String kind, Path file) {
    return switch (file.getFileName().toString().split("-", 2)[0]) {
      case "standalone" -> !kind.equals(Writer.CLUSTER);
      case Writer.PLAIN -> kind.equals(Writer.PLAIN);
      default -> true;
    };
  }

  List<Step> steps(String section) {
    return sections.getOrDefault(section, List.of());
  }

  void write() throws IOException {
    List<String> lines = new ArrayList<>();
    sections.forEach(
        (name, steps) -> {
          lines.add("[" + name + "]");
          for (Step step : steps) {
            lines.add(step.text());
            step.reply().forEach(line -> lines.add("= " + line));
          }
        });
    Files.createDirectories(file.getParent());
    Files.write(file, lines);
  }
}

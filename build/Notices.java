import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Writes the names, versions, licences and notices of the libraries in the distribution.
///
/// Usage: `java build/Notices.java NOTICES_DIRECTORY CLASS_PATH OUTPUT [jar]`. The directory holds
/// `libraries.txt`, which describes its layout. `jar` is for the JDBC jar, which has only some of
/// the libraries.
public final class Notices {
  private static final Pattern JAR = Pattern.compile("(.+?)-(\\d.*)\\.jar");
  private static final Pattern LEGAL =
      Pattern.compile("(?i)(?!.*(\\.class|/)$)(META-INF/.*|[^/]*)(licen[cs]e|notice|copying).*");

  /// The one licence whose text needs no copy, because it is the archive's own `LICENSE`.
  private static final String OWN_LICENCE = "Apache-2.0";

  private record Project(String name, String artifacts, String licence) {}

  private Notices() {}

  public static void main(String[] args) throws IOException {
    Path directory = Path.of(args[0]);
    List<Project> projects = projects(directory.resolve("libraries.txt"));
    boolean isJar = args.length > 3;
    List<Project> unused = new ArrayList<>(isJar ? List.of() : projects);
    List<String> problems = new ArrayList<>();
    StringBuilder out =
        new StringBuilder(
            """
            %s contains these libraries, unmodified. Their licence and notice texts
            follow the list. The text of Apache-2.0 is also in the file LICENSE. Where a library
            offers a choice of licences, Varve distributes it under the first.

            """
                .formatted(isJar ? "This jar" : "The lib directory"));
    // Many jars share a text, which is written once.
    Map<String, List<String>> sourcesByText = new LinkedHashMap<>();
    for (Path jar : jars(args[1])) {
      Matcher name = JAR.matcher(jar.getFileName().toString());
      Project project =
          projects.stream()
              .filter(each -> name.matches() && name.group(1).matches(each.artifacts))
              .findFirst()
              .orElse(null);
      if (project == null) {
        problems.add(jar.getFileName() + " is not listed; add it with its licence");
        continue;
      }
      unused.remove(project);
      out.append("%-42s %-14s %s\n".formatted(name.group(1), name.group(2), project.licence));
      Map<String, String> texts = texts(jar, directory.resolve(project.name));
      if (texts.isEmpty() && !project.licence.equals(OWN_LICENCE)) {
        problems.add(jar.getFileName() + " has no licence text; copy it to " + project.name + "/");
      }
      texts.forEach(
          (file, text) ->
              sourcesByText
                  .computeIfAbsent(text.replace("\r\n", "\n"), _ -> new ArrayList<>())
                  .add(jar.getFileName() + ": " + file));
    }
    unused.forEach(project -> problems.add(project.name + " is no longer bundled; remove it"));
    if (!problems.isEmpty()) {
      problems.forEach(
          line -> System.err.println(directory.resolve("libraries.txt") + ": " + line));
      System.exit(1);
    }
    String rule = "=".repeat(80);
    sourcesByText.forEach(
        (text, sources) ->
            out.append(String.join("\n", "", rule, String.join("\n", sources), rule, "", text)));
    Path output = Path.of(args[2]).toAbsolutePath();
    Files.createDirectories(output.getParent());
    Files.writeString(output, out);
  }

  private static List<Project> projects(Path table) throws IOException {
    return Files.readAllLines(table).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> line.split(" +", 3))
        .map(fields -> new Project(fields[0], fields[1], fields[2]))
        .toList();
  }

  /// Returns the jars on a class path that are not Varve's own, sorted by name.
  private static List<Path> jars(String classPath) {
    return Stream.of(classPath.split(File.pathSeparator))
        .map(Path::of)
        .filter(path -> path.getFileName().toString().matches("(?!varve-).*\\.jar"))
        .sorted(Comparator.comparing(Notices::fileName, String.CASE_INSENSITIVE_ORDER))
        .toList();
  }

  /// Returns the legal texts in a jar and in its project's directory, by file name.
  private static Map<String, String> texts(Path jar, Path copies) throws IOException {
    Map<String, String> texts = new TreeMap<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        if (LEGAL.matcher(entry.getName()).matches()) {
          texts.put(entry.getName(), new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
        }
      }
    }
    if (Files.isDirectory(copies)) {
      try (Stream<Path> files = Files.list(copies)) {
        for (Path file : files.toList()) {
          texts.put(fileName(file), Files.readString(file));
        }
      }
    }
    return texts;
  }

  private static String fileName(Path path) {
    return path.getFileName().toString();
  }
}

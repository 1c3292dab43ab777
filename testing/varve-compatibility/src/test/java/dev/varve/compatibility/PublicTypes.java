package dev.varve.compatibility;

import dev.varve.Varve;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Decides which types a new release makes public. Names omit `dev.varve.`.
final class PublicTypes {
  static final String PREFIX = "dev.varve.";
  static final List<String> CORE_PACKAGES =
      List.of("dev.varve", "dev.varve.engine", "dev.varve.fs", "dev.varve.kv");

  static final Path MANUAL = Path.of("../../docs/reference/compatibility.md");

  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| `dev\\.varve\\.([\\w.]+)` \\| (`[A-Z].*) \\|$");
  private static final Pattern TYPE =
      Pattern.compile("(?<=dev\\.varve\\.)([a-z]\\w*\\.)*[A-Z][\\w$]*");

  private PublicTypes() {}

  /// Returns the classes outside the core that the manual lists as public.
  static Set<String> listed() throws IOException {
    Set<String> names = new TreeSet<>();
    for (MatchResult row : ROW.matcher(Files.readString(MANUAL)).results().toList()) {
      for (String name : row.group(2).replace("`", "").split(", ", -1)) {
        names.add(row.group(1) + "." + name.replace('.', '$'));
      }
    }
    return names;
  }

  /// Returns the signatures of the core's exported packages, and of the listed classes with their
  /// nested classes. It omits members that name an internal class.
  static Set<String> signatures() throws Exception {
    Set<String> core = coreTypes();
    Set<String> types = new TreeSet<>();
    Deque<String> pending = new ArrayDeque<>(listed());
    pending.addAll(core);
    while (!pending.isEmpty()) {
      String name = pending.pop();
      Class<?> type = PublicApi.load(name);
      if (PublicApi.isPublic(type) && types.add(name)) {
        for (Class<?> nested : type.getDeclaredClasses()) {
          pending.add(nested.getName().substring(PREFIX.length()));
        }
      }
    }
    Set<String> lines = new TreeSet<>();
    for (String name : types) {
      for (String line : PublicApi.describe(PublicApi.load(name))) {
        // Implementers depend on an abstract method whatever its types are.
        if (core.contains(name)
            || line.endsWith(PublicApi.ABSTRACT)
            || TYPE.matcher(line).results().map(MatchResult::group).allMatch(types::contains)) {
          lines.add(PublicApi.shorten(line));
        }
      }
    }
    return lines;
  }

  private static Set<String> coreTypes() throws Exception {
    Path core = Path.of(Varve.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Set<String> names = new TreeSet<>();
    try (FileSystem jar = Files.isDirectory(core) ? null : FileSystems.newFileSystem(core)) {
      Path root = jar == null ? core : jar.getPath("/");
      for (String name : CORE_PACKAGES) {
        try (Stream<Path> files = Files.list(root.resolve(name.replace('.', '/')))) {
          files
              .map(file -> name + "." + file.getFileName())
              .filter(file -> file.endsWith(".class"))
              .forEach(file -> names.add(file.substring(PREFIX.length(), file.lastIndexOf('.'))));
        }
      }
    }
    return names;
  }
}

package dev.varve.sql.jdbc;

import dev.varve.kv.UsageException;
import java.io.File;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// Rejects a store's location that is a valid path but was meant as something else.
@NullMarked
public final class Locations {
  private static final String SERVER =
      "this is a server's address, and Varve's driver opens only local stores; use the PostgreSQL"
          + " driver with jdbc:postgresql://HOST:PORT/DATABASE";

  private record Mistake(Pattern start, String remedy) {
    Mistake(String start, String remedy) {
      this(Pattern.compile(start, Pattern.CASE_INSENSITIVE | Pattern.DOTALL), remedy);
    }
  }

  /// The first match decides. A scheme has two characters or more, unlike a drive letter.
  private static final List<Mistake> MISTAKES =
      List.of(
          new Mistake(
              ".*(\\$\\{|#\\{|\\{\\{|\\$\\()|\\$[a-z_]|%\\w+%|@[\\w.-]+@",
              "a variable in it was not expanded; give its value"),
          new Mistake(
              "[\\s\\p{Z}]|.*[\\s\\p{Z}]$", "it starts or ends with white space; remove that"),
          new Mistake("[\"']", "it starts with a quotation mark; remove that"),
          new Mistake(
              "(\\w*:)*(mem|memory|in-?memory):|(\\w*:)+(mem|memory)$",
              "for a database in memory, write jdbc:varve:mem:NAME"),
          new Mistake("~", "~ is not expanded; give the full path of the home directory"),
          new Mistake(
              "file:", "give the directory's path without file:, as in jdbc:varve:/srv/data"),
          new Mistake(
              "([a-z][\\w+.-]*:)*[a-z][\\w+.-]+://|(tcp|ssl):|[^/\\\\]*[^/\\\\]{2}:\\d+(/|$)|[^/\\\\]*@[^/\\\\]*:",
              SERVER),
          new Mistake("//[^/]*[:@]|(//.*|/[^/]+):\\d+(/|$)", SERVER),
          new Mistake(
              ":|[a-z][\\w+.-]+:",
              "its prefix is unknown; write jdbc:varve:DIR or jdbc:varve:mem:NAME, with"
                  + " postgresql: before DIR or mem: for pgJDBC"));

  private Locations() {}

  /// Throws a [UsageException] with the right form if the location is a mistake. A store that
  /// exists there is accepted.
  public static void check(String location) {
    String remedy = remedy(location, File.separatorChar == '\\');
    if (!remedy.isEmpty() && !new File(location, "CATALOG").isFile()) {
      String literal = (location.startsWith("/") ? "/." : "./") + location;
      throw new UsageException(
          "no store is created at '%s': %s".formatted(location, remedy)
              + (remedy(literal, false).isEmpty()
                  ? ". For a directory of this name, write '" + literal + "'"
                  : ""));
    }
  }

  /// Returns what to write instead, or the empty string for an ordinary path.
  static String remedy(String location, boolean windows) {
    if (location.startsWith("./") || location.startsWith("/./") || location.startsWith(".\\")) {
      return location.contains("${") ? MISTAKES.getFirst().remedy : "";
    }
    // Windows reads //host/share as a UNC path. Elsewhere, a local path may have a doubled slash.
    String[] names = location.split("/", 4);
    if (!windows && location.matches("//[^/].*") && !new File("/" + names[2]).isDirectory()) {
      return SERVER;
    }
    return MISTAKES.stream()
        .filter(mistake -> mistake.start.matcher(location).lookingAt())
        .map(Mistake::remedy)
        .findFirst()
        .orElse("");
  }
}

package dev.varve.sql.script;

import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A script of SQL statements or JDBC calls, and their expected results.
/// `docs/internals/scripts.md` has the format.
public record Script(String name, List<String> lines, List<List<Step>> sections) {
  private static final Pattern STEP =
      Pattern.compile(
          "(\\S.*?)(?: => (?!.*? => )(?:(@unordered|@varies|@varve|@types|@detail|@blocks)(?:"
              + " |$))?([^@].*)?)?");
  private static final Pattern DIFFERENCE = Pattern.compile(" +differs \\((.+?)\\) => (.+)");
  private static final Pattern HOLE = Pattern.compile("<<(.+?)>>");

  /// Runs the calls of one section.
  public interface Interpreter extends AutoCloseable {
    /// Returns the result as the script writes it.
    String run(Step step) throws ReflectiveOperationException, IOException, SQLException;

    /// Returns more about the last result, for the report of a mismatch.
    default String explanation() {
      return "";
    }

    @Override
    void close() throws SQLException;
  }

  /// Supplies an interpreter on an empty database for each section.
  public interface Databases {
    Interpreter empty() throws SQLException;
  }

  private interface Action {
    void run(Step step, Interpreter interpreter)
        throws ReflectiveOperationException, IOException, SQLException;
  }

  /// Varve's result where it is not the reference's, and a phrase of the manual that says so.
  public record Difference(String phrase, String result) {}

  /// One call.
  ///
  /// @param line the index in the script's lines
  /// @param marker empty if there is none
  /// @param difference null if there is none
  public record Step(int line, String call, String marker, String result, Difference difference) {
    boolean isRecorded() {
      return !marker.equals("@varies") && !marker.equals("@varve");
    }

    Step with(String otherCall) {
      return new Step(line, otherCall, marker, result, difference);
    }

    /// Returns the result that Varve must give.
    String expected() {
      return difference == null ? result : difference.result;
    }

    public boolean isUnordered() {
      return marker.equals("@unordered");
    }
  }

  public static Script parse(String name, List<String> lines) {
    List<List<Step>> sections = new ArrayList<>();
    sections.add(new ArrayList<>());
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (line.startsWith("## ")) {
        sections.add(new ArrayList<>());
      } else if (!line.isBlank() && !line.startsWith("#")) {
        Matcher step = STEP.matcher(line);
        if (!step.matches() || step.group(1).contains(" => @")) {
          throw new IllegalArgumentException(name + ":" + (i + 1) + ": malformed line: " + line);
        }
        Matcher next = DIFFERENCE.matcher(i + 1 < lines.size() ? lines.get(i + 1) : "");
        Difference difference =
            next.matches() ? new Difference(next.group(1), next.group(2)) : null;
        String marker = Objects.requireNonNullElse(step.group(2), "");
        String result =
            Objects.requireNonNullElse(
                step.group(3), marker.equals("@blocks") ? "" : "(not recorded)");
        sections.getLast().add(new Step(i, step.group(1), marker, result, difference));
        i += difference == null ? 0 : 1;
      }
    }
    sections.removeIf(List::isEmpty);
    return new Script(name, lines, sections);
  }

  private Stream<Step> steps() {
    return sections.stream().flatMap(List::stream);
  }

  /// Returns the differences that are none, or whose phrase the manual lacks.
  public List<String> unlistedDifferences(String manual) {
    String text = manual.replaceAll("\\s+", " ").replace("`", "");
    return steps()
        .filter(
            step ->
                step.difference != null
                    && (step.result.equals(step.difference.result)
                        || !text.contains(step.difference.phrase)))
        .map(step -> place(step) + ": " + step.difference.phrase)
        .toList();
  }

  private String place(Step step) {
    return name + ":" + (step.line + 1) + ": " + step.call;
  }

  /// Fails with all results that are not the ones that the script expects of Varve.
  public void check(Databases databases) throws SQLException {
    check(databases, (_, _) -> false);
  }

  /// Likewise, except for the actual results that `accepted` allows.
  public void check(Databases databases, BiPredicate<Step, String> accepted) throws SQLException {
    List<String> mismatches = new ArrayList<>();
    play(
        databases,
        mismatches,
        (step, interpreter) -> {
          String actual = interpreter.run(step);
          String expected = step.expected();
          boolean exact = step.isRecorded() && step.difference == null;
          if (!(exact ? expected.equals(actual) : matches(expected, actual))
              && !accepted.test(step, actual)) {
            mismatches.add(mismatch(step, expected, actual + interpreter.explanation()));
          }
        });
  }

  /// Returns the lines with the databases' results. Fails if a varying result does not match.
  public List<String> record(Databases databases) throws SQLException {
    List<String> recorded = new ArrayList<>(lines);
    List<String> mismatches = new ArrayList<>();
    play(
        databases,
        mismatches,
        (step, interpreter) -> {
          if (!step.marker.equals("@varve")) {
            String actual = interpreter.run(step);
            if (step.isRecorded()) {
              recorded.set(step.line, step.call + " => " + (step.marker + " " + actual).strip());
            } else if (!matches(step.result, actual)) {
              mismatches.add(mismatch(step, step.result, actual));
            }
          }
        });
    return recorded;
  }

  private void play(Databases databases, List<String> mismatches, Action action)
      throws SQLException {
    for (List<Step> section : sections) {
      try (Interpreter interpreter = databases.empty()) {
        for (Step step : section) {
          try {
            action.run(step, interpreter);
          } catch (ReflectiveOperationException | IOException | RuntimeException e) {
            mismatches.add(place(step) + "\n  failed: " + e);
          }
        }
      }
    }
    if (!mismatches.isEmpty()) {
      throw new AssertionError("\n" + String.join("\n", mismatches));
    }
  }

  private String mismatch(Step step, String expected, String actual) {
    return place(step) + "\n  expected: " + expected + "\n    actual: " + actual;
  }

  /// Matches text in which `<<regex>>` stands for a varying part.
  private static boolean matches(String expected, String actual) {
    StringBuilder regex = new StringBuilder();
    int end = 0;
    for (MatchResult hole : HOLE.matcher(expected).results().toList()) {
      regex.append(Pattern.quote(expected.substring(end, hole.start())));
      regex.append("(?:").append(hole.group(1)).append(')');
      end = hole.end();
    }
    return actual.matches(regex + Pattern.quote(expected.substring(end)));
  }
}

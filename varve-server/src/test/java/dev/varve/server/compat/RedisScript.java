package dev.varve.server.compat;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A parsed script of commands and expected replies. `docs/internals/scripts.md` has the format.
record RedisScript(String name, List<String> lines, List<List<Step>> sections) {
  private static final Pattern STEP =
      Pattern.compile("((?:([a-z]+): )?(\\S.*?))(?: =>(?: @(\\S+))?(?: (.*))?)?");
  private static final Pattern DIFFERENCE = Pattern.compile(" +differs \\((.+?)\\) => (.+)");

  enum Marker {
    NONE,
    UNORDERED,
    PAIRS,
    SCAN,
    VARIES,
    VARVE,
    BLOCKS,
    SILENT;

    /// Returns whether recording writes the reply.
    boolean isRecorded() {
      return this == NONE || this == UNORDERED || this == PAIRS || this == SCAN;
    }

    boolean hasReply() {
      return this != BLOCKS && this != SILENT;
    }
  }

  /// Varve's reply where it is not the reference's, and a phrase of the manual that says so.
  record Difference(String phrase, String reply) {}

  /// One command.
  ///
  /// @param line the index in the script's lines
  /// @param source the line's text before the arrow
  /// @param reply null if it has not been recorded
  /// @param difference null if there is none
  record Step(
      int line,
      String source,
      String connection,
      String command,
      Marker marker,
      String reply,
      Difference difference) {

    String withReply(String recorded) {
      String mark = marker == Marker.NONE ? "" : "@" + marker.name().toLowerCase(Locale.ROOT) + " ";
      return source + " => " + mark + recorded;
    }

    /// Returns the command's first word in lower case.
    String name() {
      return command.replaceFirst("^repeat \\d+ ", "").split(" ", 2)[0].toLowerCase(Locale.ROOT);
    }

    String replyOfVarve() {
      return difference == null ? reply : difference.reply;
    }
  }

  static RedisScript parse(String name, List<String> lines) {
    List<List<Step>> sections = new ArrayList<>();
    sections.add(new ArrayList<>());
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (line.startsWith("## ")) {
        sections.add(new ArrayList<>());
      } else if (!line.isBlank() && !line.startsWith("#")) {
        Step step = step(name, lines, i);
        sections.getLast().add(step);
        i += step.difference == null ? 0 : 1;
      }
    }
    sections.removeIf(List::isEmpty);
    return new RedisScript(name, lines, sections);
  }

  private static Step step(String name, List<String> lines, int at) {
    String place = name + ":" + (at + 1) + ": ";
    Matcher step = STEP.matcher(lines.get(at));
    if (!step.matches()) {
      throw new IllegalArgumentException(place + "expected a command, found " + lines.get(at));
    }
    Marker marker =
        step.group(4) == null
            ? Marker.NONE
            : Stream.of(Marker.values())
                .filter(known -> known.name().equalsIgnoreCase(step.group(4)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(place + "unknown marker"));
    Matcher next = DIFFERENCE.matcher(at + 1 < lines.size() ? lines.get(at + 1) : "");
    Difference difference = next.matches() ? new Difference(next.group(1), next.group(2)) : null;
    if (!marker.hasReply() && (step.group(5) != null || difference != null)) {
      throw new IllegalArgumentException(place + "this marker takes no reply");
    }
    String connection = step.group(2) == null ? "a" : step.group(2);
    return new Step(
        at, step.group(1), connection, step.group(3), marker, step.group(5), difference);
  }

  Stream<Step> steps() {
    return sections.stream().flatMap(List::stream);
  }

  String place(Step step) {
    return name + ":" + (step.line + 1) + ": " + step.source;
  }
}

package dev.varve.server.datatype.json;

import static dev.varve.server.reply.CommandException.error;

import java.util.List;
import java.util.function.LongConsumer;

/// A JSONPath, or a legacy path: one without `$`, for which commands return a single result.
public final class Path {
  public static final Path LEGACY_ROOT = new Path(true, List.of());

  private static final int BYTES_MAX = 64 << 10;

  private final boolean legacy;
  private final List<Step> steps;

  private Path(boolean legacy, List<Step> steps) {
    this.legacy = legacy;
    this.steps = steps;
  }

  /// @throws dev.varve.server.reply.CommandException if the path is malformed
  public static Path of(byte[] utf8) {
    if (utf8.length > BYTES_MAX) {
      throw error("a JSON path is limited to " + BYTES_MAX + " bytes");
    }
    String text = Text.decode(utf8);
    if (text.equals("$") || text.startsWith("$.") || text.startsWith("$[")) {
      return new Path(false, PathParser.parse(text.substring(1)));
    }
    return text.equals(".")
        ? LEGACY_ROOT
        : new Path(true, PathParser.parse(text.startsWith(".") ? text : "." + text));
  }

  public boolean isLegacy() {
    return legacy;
  }

  public boolean isRoot() {
    return steps.isEmpty();
  }

  /// Returns the matches.
  ///
  /// @param charge is called for each value held, and throws if there are too many
  public List<Node> select(Node root, LongConsumer charge) {
    return new Selection(root, charge).run(root, steps);
  }

  /// Adds the member that this path names, if only that member is missing. The path must have no
  /// match.
  ///
  /// @throws dev.varve.server.reply.CommandException if the path does not name one place
  public void create(Node root, Node value, Edits edits, LongConsumer charge) {
    if (!isStatic()) {
      throw error("wrong static path");
    } else if (!(steps.getLast() instanceof Step.Names(List<byte[]> quoted))) {
      throw error("array index out of range");
    } else {
      for (Node parent :
          new Selection(root, charge).run(root, steps.subList(0, steps.size() - 1))) {
        if (parent.is(Node.Kind.OBJECT)) {
          edits.put(parent, quoted.getFirst(), value);
        }
      }
    }
  }

  private boolean isStatic() {
    return steps.stream()
        .allMatch(step ->
            (step instanceof Step.Names(List<byte[]> names) && names.size() == 1)
                || (step instanceof Step.Indexes(List<Long> indexes) && indexes.size() == 1));
  }
}

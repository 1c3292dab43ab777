package dev.varve.sql.type.ltree;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.WorkMeter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;

/// A pattern for whole paths, such as `top.*{1,2}.!a|b*`.
public final class Lquery implements Datum {
  private static final int MANY = Ltree.LABELS_MAX;

  /// Between `min` and `max` labels. Without choices it takes any label.
  private record Level(boolean not, List<LabelPattern> choices, boolean counted, int min, int max) {
    boolean matches(String label) {
      return choices.isEmpty() || choices.stream().anyMatch(each -> each.matches(label)) != not;
    }

    @Override
    public String toString() {
      String count =
          min == max
              ? "{" + min + "}"
              : "{" + (min == 0 ? "" : min) + "," + (max == MANY ? "" : max) + "}";
      return choices.isEmpty()
          ? "*" + (count.equals("{,}") ? "" : count)
          : (not ? "!" : "") + join(choices, "|") + (counted ? count : "");
    }
  }

  private final List<Level> levels = new ArrayList<>();

  Lquery(String text) {
    LabelReader in = new LabelReader("lquery", text);
    do {
      levels.add(level(in));
      Ltree.checkCount(levels.size());
    } while (in.accept('.'));
    in.expectEnd();
  }

  private static Level level(LabelReader in) {
    List<LabelPattern> choices = new ArrayList<>();
    boolean any = in.accept('*');
    boolean not = !any && in.accept('!');
    while (!any && (choices.isEmpty() || in.accept('|'))) {
      choices.add(LabelPattern.read(in));
      Ltree.checkCount(choices.size());
    }
    if (!in.accept('{')) {
      return new Level(not, choices, false, any ? 0 : 1, any ? MANY : 1);
    }
    int min = in.count(-1);
    int max = in.accept(',') ? in.count(MANY) : min;
    if (max < Math.max(0, min)) {
      throw in.expected("a least count and then a greatest");
    }
    in.expect('}');
    return new Level(not, choices, true, Math.max(0, min), max);
  }

  /// Returns whether a path matches, in time proportional to its labels times the levels.
  public boolean matches(Ltree path) {
    List<String> labels = path.labels();
    BitSet starts = new BitSet();
    starts.set(0);
    for (Level level : levels) {
      BitSet ends = new BitSet();
      int run = 0;
      int filled = 0;
      for (int at = starts.nextSetBit(0); at >= 0; at = starts.nextSetBit(at + 1)) {
        WorkMeter.spend(16);
        run = Math.max(run, at);
        while (run < Math.min(labels.size(), at + level.max) && level.matches(labels.get(run))) {
          run++;
        }
        if (at + level.min <= run) {
          ends.set(Math.max(filled, at + level.min), run + 1);
          filled = run;
        }
      }
      starts = ends;
    }
    return starts.get(labels.size());
  }

  /// Returns the path with which every matching path starts.
  public Ltree start() {
    return Ltree.of(
        levels.stream()
            .takeWhile(level -> level.toString().matches("[^!*@%|{]+"))
            .map(Level::toString)
            .toList());
  }

  private static String join(List<?> parts, String separator) {
    return parts.stream().map(Object::toString).collect(Collectors.joining(separator));
  }

  @Override
  public SqlType type() {
    return LtreeType.LQUERY;
  }

  @Override
  public String toString() {
    return join(levels, ".");
  }
}

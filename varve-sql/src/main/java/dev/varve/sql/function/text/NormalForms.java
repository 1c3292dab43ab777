package dev.varve.sql.function.text;

import dev.varve.sql.type.WorkMeter;
import java.text.Normalizer;
import java.text.Normalizer.Form;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Unicode normalization in linear time. The JDK orders a run of combining marks by insertion, so
/// text with a long run is decomposed and ordered here first.
final class NormalForms {
  private static final int MARKS_MAX = 64;

  /// Marks of the lowest and of the highest combining class.
  private static final int LOWEST = 0x334;

  private static final int HIGHEST = 0x345;

  private final StringBuilder out = new StringBuilder();

  /// The marks of the current run, under one mark of their combining class.
  private final Map<Integer, StringBuilder> classes =
      new TreeMap<>((a, b) -> follows(a, b) ? 1 : follows(b, a) ? -1 : 0);

  private final Map<Integer, List<Part>> decompositions = new HashMap<>();

  /// @param run where a mark waits for the end of its run, or [#out] for any other character
  private record Part(int point, boolean mark, StringBuilder run) {}

  private NormalForms() {}

  static String normalize(String text, Form form) {
    return Normalizer.normalize(
        hasLongRun(text) ? new NormalForms().ordered(text, form) : text, form);
  }

  static boolean isNormalized(String text, Form form) {
    return hasLongRun(text)
        ? normalize(text, form).equals(text)
        : Normalizer.isNormalized(text, form);
  }

  /// The two halfwidth sound marks are modifier letters that decompose into marks.
  private static boolean hasLongRun(String text) {
    int marks = 0;
    for (int at = 0; at < text.length() && marks <= MARKS_MAX; ) {
      int c = text.codePointAt(at);
      int type = Character.getType(c);
      boolean mark =
          type == Character.NON_SPACING_MARK
              || type == Character.COMBINING_SPACING_MARK
              || type == Character.MODIFIER_LETTER;
      marks = mark ? marks + 1 : 0;
      at += Character.charCount(c);
    }
    return marks > MARKS_MAX;
  }

  /// Returns whether normalization moves one decomposed character after another. The JDK shows
  /// combining classes in no other way.
  private static boolean follows(int a, int b) {
    return !Normalizer.isNormalized(Character.toString(a) + Character.toString(b), Form.NFD);
  }

  private CharSequence ordered(String text, Form form) {
    Form decomposed = form == Form.NFC || form == Form.NFD ? Form.NFD : Form.NFKD;
    boolean inRun = false;
    for (int at = 0; at < text.length(); at += Character.charCount(text.codePointAt(at))) {
      WorkMeter.spend(16);
      for (Part part :
          decompositions.computeIfAbsent(text.codePointAt(at), c -> parts(c, decomposed))) {
        boolean mark = part.mark;
        if (inRun && !mark) {
          endRun();
        }
        inRun = mark;
        part.run.appendCodePoint(part.point);
      }
    }
    endRun();
    return out;
  }

  private List<Part> parts(int point, Form form) {
    List<Part> parts = new ArrayList<>(1);
    for (int c : Normalizer.normalize(Character.toString(point), form).codePoints().toArray()) {
      boolean mark = follows(HIGHEST, c) || follows(c, LOWEST);
      parts.add(
          new Part(c, mark, mark ? classes.computeIfAbsent(c, _ -> new StringBuilder()) : out));
    }
    return parts;
  }

  private void endRun() {
    for (StringBuilder run : classes.values()) {
      out.append(run);
      run.setLength(0);
    }
  }
}

package dev.varve.cli.input;

import java.util.regex.Pattern;

/// The apostrophe that keeps a spreadsheet from running a CSV field as a formula. Text that already
/// looks guarded gets another apostrophe, so removing one always restores the text.
public final class FormulaGuard {
  /// The workbench's `download.js` has the same rule. The class of spaces is JavaScript's `\s`.
  private static final Pattern NEEDS_GUARD =
      Pattern.compile("'*+(?:[\\t\\r\\n]|[\\s\\p{Z}\\uFEFF]*+[=+\\-@＝＋－＠])");

  private FormulaGuard() {}

  /// Returns the text with a guard if it needs one.
  public static String add(String text) {
    return needsGuard(text) ? "'" + text : text;
  }

  static boolean isGuarded(String field) {
    return field.startsWith("'") && needsGuard(field);
  }

  private static boolean needsGuard(String text) {
    return !text.isEmpty()
        && !Character.isLetterOrDigit(text.charAt(0))
        && NEEDS_GUARD.matcher(text).lookingAt();
  }
}

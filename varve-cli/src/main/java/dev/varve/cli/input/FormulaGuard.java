package dev.varve.cli.input;

/// The apostrophe that keeps a spreadsheet from running a CSV field as a formula. Text that already
/// looks guarded gets another apostrophe, so removing one always restores the text.
public final class FormulaGuard {
  private static final String TRIGGERS = "=+-@\t\r";

  private FormulaGuard() {}

  /// Returns the text with a guard if it needs one.
  public static String add(String text) {
    return needsGuard(text) ? "'" + text : text;
  }

  static boolean isGuarded(String field) {
    return field.startsWith("'") && needsGuard(field);
  }

  private static boolean needsGuard(String text) {
    int start = 0;
    while (start < text.length() && text.charAt(start) == '\'') {
      start++;
    }
    return start < text.length() && TRIGGERS.indexOf(text.charAt(start)) >= 0;
  }
}

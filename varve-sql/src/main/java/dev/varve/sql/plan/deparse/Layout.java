package dev.varve.sql.plan.deparse;

import dev.varve.sql.plan.deparse.Term.Form;
import dev.varve.sql.type.SqlType;

/// Line breaks, indentation and parentheses.
final class Layout {
  /// The indentation of a nested query.
  static final int STEP = 8;

  /// Stands for a line break until [#finish], which distinguishes it from one inside a literal.
  static final char BREAK = '\0';

  private static final int INDENT_MAX = 40;

  /// Whether parentheses are left out where precedence makes them redundant.
  final boolean pretty;

  int indent;

  Layout(boolean pretty) {
    this.pretty = pretty;
  }

  /// Starts a line at an offset from the present indentation.
  String line(int offset) {
    return BREAK + " ".repeat(Math.clamp(indent + offset, 0, INDENT_MAX));
  }

  /// Starts a clause of a query. Keywords are aligned by their offsets.
  String clause(String keyword, int offset) {
    return line(Math.max(-STEP, -indent) + offset) + keyword;
  }

  /// Returns the result of an operator.
  Term operation(String text, SqlType type, Form form) {
    return new Term(pretty ? text : "(" + text + ")", type, form);
  }

  /// Returns the text of an operand of an operator.
  String operand(Term term, Form operator, boolean first) {
    Form form = term.form();
    boolean bare =
        switch (operator) {
          case OR -> form != Form.QUANTIFIED;
          case AND -> form != Form.QUANTIFIED && form != Form.OR;
          case NOT -> form.compareTo(Form.QUANTIFIED) < 0;
          case SUM -> form == Form.PRODUCT || (first && form == Form.SUM);
          case PRODUCT -> first && form == Form.PRODUCT;
          default -> false;
        };
    return !pretty || bare || term.isClosed() ? term.text() : "(" + term.text() + ")";
  }

  static String finish(String text) {
    StringBuilder result = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      while (c == BREAK && !result.isEmpty() && result.charAt(result.length() - 1) == ' ') {
        result.setLength(result.length() - 1);
      }
      result.append(c == BREAK ? '\n' : c);
    }
    return result.toString();
  }
}

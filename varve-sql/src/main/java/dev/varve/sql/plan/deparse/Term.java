package dev.varve.sql.plan.deparse;

import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The text of an expression, and what the expression around it needs to know.
///
/// @param literal the contents of a quoted literal that has no type yet
record Term(String text, SqlType type, Form form, @Nullable String literal) {
  /// Decides where parentheses are needed.
  enum Form {
    /// A quoted literal or `NULL` that takes its type from the context.
    UNTYPED,
    CONSTANT,
    COLUMN,
    CALL,
    /// Anything else that delimits itself, such as `CASE` or `ARRAY[...]`.
    CLOSED,
    SUM,
    PRODUCT,
    /// Any other operator or test.
    OPERATOR,
    /// An operator with `ANY` or `ALL`.
    QUANTIFIED,
    NOT,
    AND,
    OR
  }

  Term(String text, SqlType type, Form form) {
    this(text, type, form, null);
  }

  boolean isUntyped() {
    return form == Form.UNTYPED;
  }

  boolean isClosed() {
    return form.compareTo(Form.CLOSED) <= 0;
  }

  static String list(List<Term> terms) {
    return terms.stream().map(Term::text).collect(Collectors.joining(", "));
  }
}

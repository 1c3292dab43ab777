package dev.varve.sql.syntax;

/// Finds the semicolons that end statements. Those within `BEGIN ATOMIC ... END` do not.
final class StatementEnd {
  private boolean started;
  private boolean creates;
  private boolean afterBegin;

  /// Whether the last token makes a keyword a plain name.
  private boolean beforeLabel;

  private int depth;

  /// Takes the next token, and returns whether it ends a statement.
  boolean isAt(Token token) {
    creates = started ? creates : token.is("create");
    if (creates) {
      if ((afterBegin && token.is("atomic")) || (depth > 0 && !beforeLabel && token.is("case"))) {
        depth++;
      } else if (depth > 0 && !beforeLabel && token.is("end")) {
        depth--;
      }
      afterBegin = token.is("begin");
      beforeLabel = token.is(".") || token.is("as");
    }
    started = depth > 0 || !token.is(";");
    return !started;
  }
}

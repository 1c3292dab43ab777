package dev.varve.sql.wire;

import dev.varve.sql.syntax.Splitter;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.function.IntConsumer;

/// Checks a Query message before any of its statements runs.
final class Script {
  private Script() {}

  /// Throws the first syntax error. Other errors wait until their statement runs.
  ///
  /// @param offset receives the start of the statement to which the error's position refers
  static void checkSyntax(Client client, String text, IntConsumer offset) {
    for (Splitter script = new Splitter(text); script.hasNext(); ) {
      String sql = script.next();
      try {
        var _ = client.prepare(sql);
      } catch (SqlException e) {
        if (e.state() == SqlState.SYNTAX_ERROR) {
          offset.accept(script.offset());
          throw e;
        }
      }
    }
  }
}

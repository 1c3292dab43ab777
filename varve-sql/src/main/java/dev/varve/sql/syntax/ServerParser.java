package dev.varve.sql.syntax;

import org.jspecify.annotations.Nullable;

/// Parses the statements about notifications and the reset of a session.
record ServerParser(Tokens in, QueryParser queries) {
  /// Parses a statement, or returns null if the next one is of another kind.
  @Nullable Statement statement() {

    if (in.at("listen") || in.at("notify")) {
      throw in.unsupported("LISTEN or NOTIFY");
    }
    if (in.accept("unlisten")) {
      var _ = in.accept("*") ? null : in.name();
      return new Statement.Unlisten();
    }
    return in.accept("discard") ? discard() : null;
  }

  private Statement discard() {
    if (in.acceptAny("temp", "temporary")) {
      return new Statement.Discard("temp");
    }
    if (in.at("all") || in.at("plans") || in.at("sequences")) {
      return new Statement.Discard(in.next().text());
    }
    throw in.expected("ALL, PLANS, SEQUENCES or TEMP");
  }
}

package dev.varve.sql.syntax;

import org.jspecify.annotations.Nullable;

/// Parses the statements about notifications and the reset of a session.
record ServerParser(Tokens in, QueryParser queries) {
  /// Parses a statement, or returns null if the next one is of another kind.
  @Nullable Statement statement() {

    if (in.accept("use")) {
      return new Statement.Use(in.name());
    }
    if (in.accept("listen")) {
      return new Statement.Listen(in.name());
    }
    if (in.accept("unlisten")) {
      return new Statement.Unlisten(in.accept("*") ? null : in.name());
    }
    if (in.accept("notify")) {
      Name channel = in.name();
      boolean hasPayload = in.accept(",");
      if (hasPayload && in.peek().kind() != Token.Kind.STRING) {
        throw in.expected("a string");
      }
      return new Statement.Notify(channel, hasPayload ? in.next().text() : "");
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

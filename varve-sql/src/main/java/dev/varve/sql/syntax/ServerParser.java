package dev.varve.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the statements that matter only to clients of a server: privileges and the reset of a
/// connection.
record ServerParser(Tokens in, QueryParser queries) {
  /// Parses a statement, or returns null if the next one is of another kind.
  @Nullable Statement statement() {
    if (in.at("grant") || in.at("revoke")) {
      return grant(in.next().is("revoke"));
    }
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

  Ddl grant(boolean revoke) {
    List<Name> privileges = in.accept("all") ? List.of() : in.list(in::label);
    in.accept("privileges");
    if (in.at("(")) {
      throw in.unsupported("a privilege on columns (use a view)");
    }
    in.expect("on");
    boolean onSchema = in.at("schema") && !in.peek(1).is("to") && !in.peek(1).is("from");
    List<Name> schemas = List.of();
    List<Name> relations = List.of();
    boolean sequences =
        (in.at("sequence") && !in.peek(1).is("to") && !in.peek(1).is("from"))
            || (in.at("all") && in.peek(1).is("sequences"));
    if (onSchema || in.accept("all", "tables") || in.accept("all", "sequences")) {
      in.accept("in");
      in.expect("schema");
      schemas = in.list(in::name);
    } else {
      in.accept(sequences ? "sequence" : "table");
      relations = in.list(in::tableName);
    }
    in.expect(revoke ? "from" : "to");
    List<Name> users = in.list(() -> in.accept("public") ? new Name("", 0) : in.label());
    if (in.at("with")) {
      throw in.unsupported("WITH GRANT OPTION");
    }
    return new Ddl.Grant(revoke, privileges, onSchema, sequences, schemas, relations, users);
  }
}

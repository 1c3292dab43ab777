package dev.varve.sql.syntax;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Parses the statements about policies.
record PolicyParser(Tokens in, QueryParser queries) {
  /// Parses a statement, or returns null if the next one is of another kind.
  @Nullable Ddl statement() {
    if (in.at("comment") && in.peek(1).is("on") && in.peek(2).is("policy")) {
      in.expect("comment", "on", "policy");
      return of(
          "COMMENT",
          new PolicyCommand.CommentOnPolicy(in.name(), table(), RoutineParser.comment(in)));
    }
    if (!in.peek(1).is("policy")) {
      return null;
    }
    if (in.accept("create", "policy")) {
      return of(
          "CREATE POLICY",
          new PolicyCommand.CreatePolicy(in.name(), table(), permissive(), action(), clauses()));
    }
    if (in.accept("alter", "policy")) {
      Name name = in.name();
      Name table = table();
      return of(
          "ALTER POLICY",
          in.accept("rename", "to")
              ? new PolicyCommand.RenamePolicy(name, table, in.name())
              : new PolicyCommand.AlterPolicy(name, table, clauses()));
    }
    if (!in.accept("drop", "policy")) {
      return null;
    }
    boolean ifExists = in.accept("if", "exists");
    PolicyCommand drop = new PolicyCommand.DropPolicy(in.name(), table(), ifExists);
    in.acceptAny("restrict", "cascade"); // Nothing depends on a policy.
    return of("DROP POLICY", drop);
  }

  private static Ddl of(String tag, PolicyCommand command) {
    return AccessParser.of(tag, command.table(), new AccessCommand.OfPolicy(command));
  }

  private Name table() {
    in.expect("on");
    return in.tableName();
  }

  private boolean permissive() {
    if (!in.accept("as") || in.accept("permissive")) {
      return true;
    }
    if (!in.accept("restrictive")) {
      throw in.expected("PERMISSIVE or RESTRICTIVE");
    }
    return false;
  }

  private PolicyCommand.Action action() {
    if (!in.accept("for")) {
      return PolicyCommand.Action.ALL;
    }
    for (PolicyCommand.Action action : PolicyCommand.Action.values()) {
      if (in.accept(action.name().toLowerCase(Locale.ROOT))) {
        return action;
      }
    }
    throw in.expected("ALL, SELECT, INSERT, UPDATE or DELETE");
  }

  private PolicyCommand.Clauses clauses() {
    return new PolicyCommand.Clauses(
        in.accept("to") ? in.list(new AccessParser(in)::roleName) : List.of(),
        in.accept("using") ? condition() : null,
        in.accept("with", "check") ? condition() : null);
  }

  private Ddl.Source condition() {
    in.expect("(");
    Ddl.Source condition = in.source(queries.exprs::expression);
    in.expect(")");
    return condition;
  }
}

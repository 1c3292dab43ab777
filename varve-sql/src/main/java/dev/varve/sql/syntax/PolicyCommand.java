package dev.varve.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement about a policy of row-level security.
public sealed interface PolicyCommand {
  /// The statements to which a policy applies. Names are stored.
  enum Action {
    ALL,
    SELECT,
    INSERT,
    UPDATE,
    DELETE
  }

  /// Returns the policy's name.
  Name name();

  /// Returns the policy's table.
  Name table();

  /// The clauses that `CREATE POLICY` and `ALTER POLICY` share. Without `TO`, there are no roles.
  record Clauses(List<Name> roles, Ddl.@Nullable Source using, Ddl.@Nullable Source check) {}

  /// `CREATE POLICY`.
  record CreatePolicy(Name name, Name table, boolean permissive, Action action, Clauses clauses)
      implements PolicyCommand {}

  /// `ALTER POLICY` with clauses.
  record AlterPolicy(Name name, Name table, Clauses clauses) implements PolicyCommand {}

  /// `ALTER POLICY ... RENAME TO`.
  record RenamePolicy(Name name, Name table, Name to) implements PolicyCommand {}

  /// `DROP POLICY`.
  record DropPolicy(Name name, Name table, boolean ifExists) implements PolicyCommand {}

  /// `COMMENT ON POLICY`.
  record CommentOnPolicy(Name name, Name table, @Nullable String text) implements PolicyCommand {}
}

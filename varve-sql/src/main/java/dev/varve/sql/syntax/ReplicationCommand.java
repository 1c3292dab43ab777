package dev.varve.sql.syntax;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A statement about a publication or a subscription.
public sealed interface ReplicationCommand {
  /// How a statement changes a list.
  enum Edit {
    ADD,
    SET,
    DROP
  }

  /// A table of a publication, or a schema. The name of `CURRENT_SCHEMA` is empty.
  record Member(
      boolean schema, Name name, List<Name> columns, Ddl.@Nullable Source filter, boolean only) {}

  /// `CREATE PUBLICATION`.
  record CreatePublication(boolean allTables, List<Member> members, Map<String, String> options)
      implements ReplicationCommand {}

  /// `ALTER PUBLICATION` with tables or schemas.
  record EditMembers(Edit edit, List<Member> members) implements ReplicationCommand {}

  /// `CREATE SUBSCRIPTION`.
  record CreateSubscription(String connection, List<Name> publications, Map<String, String> options)
      implements ReplicationCommand {}

  /// `ALTER SUBSCRIPTION ... CONNECTION`.
  record SetConnection(String connection) implements ReplicationCommand {}

  /// `ALTER SUBSCRIPTION` with publications.
  record EditPublications(Edit edit, List<Name> names, Map<String, String> options)
      implements ReplicationCommand {}

  /// `ALTER SUBSCRIPTION ... REFRESH PUBLICATION`.
  record Refresh(Map<String, String> options) implements ReplicationCommand {}

  /// `ALTER SUBSCRIPTION ... ENABLE` or `DISABLE`.
  record Enable(boolean on) implements ReplicationCommand {}

  /// `ALTER SUBSCRIPTION ... SKIP`.
  record Skip(Map<String, String> options) implements ReplicationCommand {}

  /// `ALTER ... SET (...)`.
  record SetOptions(Map<String, String> options) implements ReplicationCommand {}

  /// `ALTER ... RENAME TO`.
  record Rename(Name to) implements ReplicationCommand {}

  /// `ALTER ... OWNER TO`.
  record SetOwner(Name owner) implements ReplicationCommand {}

  /// `COMMENT ON`.
  record Comment(@Nullable String text) implements ReplicationCommand {}

  /// `DROP`.
  record Drop(List<Name> names, boolean ifExists) implements ReplicationCommand {}
}

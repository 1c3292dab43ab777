package dev.varve.sql.syntax;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A statement about roles, privileges or databases.
public sealed interface AccessCommand {
  /// Stands for `PUBLIC` in a list of roles. Like the next two, it is not a possible name.
  String PUBLIC = "";

  /// Stands for `CURRENT_USER` or `CURRENT_ROLE`.
  String CURRENT_USER = "\0current";

  /// Stands for `SESSION_USER`.
  String SESSION_USER = "\0session";

  /// The options of `CREATE ROLE` and `ALTER ROLE`.
  ///
  /// @param attributes by their names in upper case
  /// @param password null to keep it, and empty to remove it
  record RoleOptions(
      Map<String, Boolean> attributes,
      @Nullable String password,
      @Nullable String validUntil,
      @Nullable Integer connections,
      List<Name> groups,
      List<Name> members,
      List<Name> admins) {}

  /// `CREATE ROLE`, `USER` or `GROUP`.
  record CreateRole(Name name, boolean login, RoleOptions options) implements AccessCommand {}

  /// `ALTER ROLE` with options.
  record AlterRole(Name name, RoleOptions options) implements AccessCommand {}

  /// `ALTER ROLE ... RENAME TO`.
  record RenameRole(Name name, Name to) implements AccessCommand {}

  /// `ALTER ROLE ... SET` or `RESET`.
  record SetRole(Name name, CatalogCommand.SetDatabase change) implements AccessCommand {}

  /// `DROP ROLE`.
  record DropRoles(List<Name> names, boolean ifExists) implements AccessCommand {}

  /// `GRANT group TO member`, or its `REVOKE`.
  ///
  /// @param options values of `admin`, `inherit` and `set`. A `REVOKE` with one keeps the
  ///   membership.
  record GrantRoles(
      boolean revoke,
      List<Name> groups,
      List<Name> members,
      Map<String, Boolean> options,
      @Nullable Name grantor,
      boolean cascade)
      implements AccessCommand {}

  /// A privilege or `all`, on some columns or else on the whole object.
  record Right(Name name, List<Name> columns) {}

  /// An object, and for a routine the types of its arguments if they are given.
  record Target(Name name, @Nullable List<TypeName> arguments) {}

  /// `GRANT` or `REVOKE` of privileges.
  ///
  /// @param kind the singular keyword in lower case, such as `table` or `large object`
  /// @param inSchemas whether the targets are schemas whose objects of that kind are meant
  /// @param option `WITH GRANT OPTION`, or `GRANT OPTION FOR`
  record Grant(
      boolean revoke,
      List<Right> rights,
      String kind,
      boolean inSchemas,
      List<Target> targets,
      List<Name> roles,
      boolean option,
      @Nullable Name grantor,
      boolean cascade)
      implements AccessCommand {}

  /// `ALTER DEFAULT PRIVILEGES`. The grant has no targets.
  record DefaultPrivileges(List<Name> creators, List<Name> schemas, Grant grant)
      implements AccessCommand {}

  /// `CREATE DATABASE`.
  record CreateDatabase(
      Name name, @Nullable Name owner, @Nullable Name template, boolean isTemplate)
      implements AccessCommand {}

  /// `ALTER DATABASE ... IS_TEMPLATE`.
  record MarkTemplate(Name name, boolean isTemplate) implements AccessCommand {}

  /// `ALTER DATABASE ... RENAME TO`.
  record RenameDatabase(Name name, Name to) implements AccessCommand {}

  /// `DROP DATABASE`; `force` ends its sessions.
  record DropDatabase(Name name, boolean ifExists, boolean force) implements AccessCommand {}

  /// A statement about a policy.
  record OfPolicy(PolicyCommand command) implements AccessCommand {}

  /// A statement about a publication.
  record OfPublication(Name name, ReplicationCommand command) implements AccessCommand {}

  /// A statement about a subscription.
  record OfSubscription(Name name, ReplicationCommand command) implements AccessCommand {}

  /// A statement about an event trigger.
  record OfEventTrigger(Name name, EventTriggerCommand command) implements AccessCommand {}

  /// A statement about an operator, a cast or a text search configuration.
  record OfObject(ObjectCommand command) implements AccessCommand {}

  /// `REASSIGN OWNED`.
  record ReassignOwned(List<Name> roles, Name to) implements AccessCommand {}

  /// `DROP OWNED`.
  record DropOwned(List<Name> roles, boolean cascade) implements AccessCommand {}

  /// `COMMENT ON` a `role`, a `database` or a `large object`.
  record Comment(String kind, Name name, @Nullable String text) implements AccessCommand {}

  /// `ALTER DATABASE ... OWNER TO` or `ALTER LARGE OBJECT ... OWNER TO`.
  record SetOwner(String kind, Name name, Name owner) implements AccessCommand {}
}

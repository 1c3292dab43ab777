package dev.varve.sql.syntax;

import dev.varve.sql.type.CastContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement about a user's operator, cast or text search configuration.
public sealed interface ObjectCommand {
  /// The object that a statement names.
  sealed interface Target {}

  /// An operator. A prefix operator has one operand.
  record Operator(Name symbol, List<TypeName> operands) implements Target {}

  /// The cast between two types.
  record Cast(TypeName source, TypeName target) implements Target {}

  /// A text search configuration.
  record Configuration(Name name) implements Target {}

  /// `CREATE OPERATOR`.
  record CreateOperator(Operator operator, Name function) implements ObjectCommand {}

  /// `CREATE CAST`. The function is null for `WITH INOUT`.
  record CreateCast(Cast cast, RoutineCommand.@Nullable Signature function, CastContext context)
      implements ObjectCommand {}

  /// `CREATE TEXT SEARCH CONFIGURATION`. Without a source it has no mappings.
  record CreateConfiguration(Name name, @Nullable Name source) implements ObjectCommand {}

  /// What a statement does to the mappings of a configuration.
  enum MappingChange {
    ADD,
    ALTER,
    REPLACE,
    DROP,
    DROP_IF_EXISTS
  }

  /// `ALTER TEXT SEARCH CONFIGURATION ... MAPPING`.
  ///
  /// @param tokens empty for all
  /// @param dictionaries for `REPLACE`, the old and the new one
  record ChangeMapping(
      Configuration target, MappingChange change, List<Name> tokens, List<Name> dictionaries)
      implements ObjectCommand {}

  /// `ALTER ... RENAME TO`.
  record Rename(Configuration target, Name to) implements ObjectCommand {}

  /// `ALTER ... SET SCHEMA`.
  record Move(Target target, Name schema) implements ObjectCommand {}

  /// `ALTER ... OWNER TO`.
  record SetOwner(Target target, Name owner) implements ObjectCommand {}

  /// `COMMENT ON`.
  record Comment(Target target, @Nullable String text) implements ObjectCommand {}

  /// `DROP`.
  record Drop(List<Target> targets, boolean ifExists, boolean cascade) implements ObjectCommand {}
}

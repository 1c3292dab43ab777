package dev.varve.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a statement does to a user-defined type or a domain.
public sealed interface TypeCommand {
  /// `CREATE TYPE ... AS ENUM`.
  record CreateEnum(List<String> labels) implements TypeCommand {}

  /// `AS RANGE`.
  record CreateRange(TypeName subtype, @Nullable Name multirange) implements TypeCommand {}

  /// `CREATE TYPE ... AS (...)`.
  record CreateComposite(List<AddAttribute> attributes) implements TypeCommand {}

  /// `CREATE DOMAIN`, whose default and constraints are listed as changes.
  record CreateDomain(TypeName base, List<TypeCommand> clauses) implements TypeCommand {}

  /// `ADD VALUE`, next to another label or else at the end.
  record AddLabel(String label, boolean ifNotExists, @Nullable String neighbor, boolean before)
      implements TypeCommand {}

  /// `RENAME VALUE`.
  record RenameLabel(String label, String to) implements TypeCommand {}

  /// `ADD ATTRIBUTE`.
  record AddAttribute(Name name, TypeName type) implements TypeCommand {}

  /// `DROP ATTRIBUTE`.
  record DropAttribute(Name name, boolean ifExists, boolean cascade) implements TypeCommand {}

  /// `ALTER ATTRIBUTE ... TYPE`.
  record SetAttributeType(Name name, TypeName type) implements TypeCommand {}

  /// `RENAME ATTRIBUTE`.
  record RenameAttribute(Name name, Name to) implements TypeCommand {}

  /// `SET DEFAULT`, or `DROP DEFAULT` without a value.
  record SetDefault(Ddl.@Nullable Source value) implements TypeCommand {}

  /// `SET NOT NULL` or `DROP NOT NULL`.
  record SetNotNull(@Nullable Name name, boolean notNull) implements TypeCommand {}

  /// `ADD CHECK`; `valid` is false after `NOT VALID`.
  record AddCheck(@Nullable Name name, Ddl.Source condition, boolean valid)
      implements TypeCommand {}

  /// `DROP CONSTRAINT`.
  record DropConstraint(Name name, boolean ifExists) implements TypeCommand {}

  /// `RENAME CONSTRAINT`.
  record RenameConstraint(Name name, Name to) implements TypeCommand {}

  /// `VALIDATE CONSTRAINT`.
  record ValidateConstraint(Name name) implements TypeCommand {}
}

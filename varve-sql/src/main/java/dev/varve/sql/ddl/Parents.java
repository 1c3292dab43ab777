package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Ancestry;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.HashSet;
import java.util.Set;

/// Gives a draft the tables that it inherits from, and their columns.
record Parents(TableDraft draft) {
  /// Returns whether a table inherits or is inherited from.
  static boolean isInFamily(Schema schema, Table table) {
    return !table.ancestry().parents().isEmpty()
        || schema.catalog().partitions().hasChildren(table);
  }

  /// Rejects a table that combines inheritance with a feature that rules it out.
  static void validate(Schema schema, Entry entry) {
    if (entry.definition() instanceof Table table) {
      if (table.isPartitioned() && !table.ancestry().withheld().isEmpty()) {
        throw new SqlException(
            SqlState.INVALID_TABLE_DEFINITION,
            "cannot add NO INHERIT constraint to partitioned table " + Names.quote(table.name()));
      }
      if (isInFamily(schema, table)) {
        requirePlain(table);
      }
    }
  }

  private static void requirePlain(Table table) {
    String refusal = "table " + Names.quote(table.name()) + " cannot combine inheritance with ";
    if (table.isPartitioned() || table.bound() != null) {
      throw new SqlException(SqlState.WRONG_OBJECT_TYPE, refusal + "partitioning");
    }
    if (table.series() != null || table.distribution() != null) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, refusal + "TIMESERIES or DISTRIBUTE BY");
    }
  }

  private Table add(Name name) {
    Schema schema = draft.ddl.schema();
    Entry entry = schema.relation(name);
    if (entry.kind() != EntryKind.TABLE || entry.id() == 0) {
      throw error(SqlState.WRONG_OBJECT_TYPE, "inherited relation", name, "is not a user's table");
    }
    Privileges.requireOwner(draft.ddl.statement(), entry);
    Table parent = (Table) entry.definition();
    requirePlain(parent);
    if (entry.flags().contains(Entry.Flag.SYNCED)) {
      throw error(
          SqlState.FEATURE_NOT_SUPPORTED,
          "table",
          name,
          "is a source of sync, so no table can inherit from it");
    }
    if (schema.isTemporary(entry) && entry.namespace() != draft.namespace) {
      throw error(
          SqlState.WRONG_OBJECT_TYPE, "temporary table", name, "cannot have a permanent child");
    }
    if (draft.ancestry.parents().contains(parent.id())) {
      throw error(
          SqlState.DUPLICATE_TABLE, "relation", name, "would be inherited from more than once");
    }
    if (parent.id() == draft.original.id() || schema.descendants(draft.original).contains(parent)) {
      throw new SqlException(SqlState.DUPLICATE_TABLE, "circular inheritance not allowed");
    }
    draft.ancestry = draft.ancestry.withParent(parent.id(), true);
    return parent;
  }

  /// Runs `INHERIT` or `NO INHERIT`.
  void apply(Ddl.SetParent set) {
    if (set.inherits()) {
      requirePlain(draft.original);
      String lack = Inheritance.lack(draft.ddl, add(set.parent()), draft.original);
      if (lack != null) {
        throw new SqlException(SqlState.DATATYPE_MISMATCH, lack);
      }
    } else {
      int id = draft.ddl.schema().relation(set.parent()).id();
      if (!draft.ancestry.parents().contains(id)) {
        throw error(
            SqlState.UNDEFINED_TABLE,
            "relation",
            set.parent(),
            "is not a parent of relation " + Names.quote(draft.name));
      }
      draft.ancestry = draft.ancestry.withParent(id, false);
      orphans().forEach(draft::declare);
    }
    draft.save();
  }

  /// Returns the inherited parts that no parent passes on any longer.
  Set<String> orphans() {
    Set<String> parts = new HashSet<>(draft.ancestry.inherited());
    parts.removeAll(Ancestry.sources(draft.ddl.schema(), draft.build()).keySet());
    return parts;
  }

  /// Starts a new table with the columns of its parents, of which those with one name are merged.
  void copyColumns(Ddl.CreateTable create) {
    for (Name written : create.parents()) {
      Table parent = add(written);
      for (Column source : parent.columns()) {
        Name name = new Name(source.name(), written.position());
        declareColumn(name, source.type());
        draft.collate(name, draft.ddl.schema().entry(parent.id()).hints().collation(source));
        draft.ancestry = draft.ancestry.withInherited(Ancestry.part(draft.column(name)), true);
        boolean overridden =
            create.columns().stream()
                .anyMatch(
                    own ->
                        own.name().text().equals(source.name())
                            && (own.defaultValue() != null || own.generator() != null));
        if (!overridden && (source.defaultSql() != null || source.generatedSql() != null)) {
          copyDefault(name, parent, source);
        }
      }
    }
  }

  private void copyDefault(Name name, Table parent, Column source) {
    Column own = draft.column(name);
    String known = own.defaultSql() != null ? own.defaultSql() : own.generatedSql();
    String sql =
        source.defaultSql() != null ? source.defaultSql() : requireNonNull(source.generatedSql());
    if (known != null && !Inheritance.same(draft.ddl, parent, sql, draft.build(), known)) {
      throw error(
              SqlState.INVALID_COLUMN_DEFINITION,
              "column",
              name,
              "inherits conflicting default values")
          .withHint("Give the column a default of its own.");
    }
    draft.change(
        name,
        c ->
            c.withDefault(source.defaultSql())
                .withGeneration(source.generation(), source.generatedSql())
                .withSequence(source.sequenceId(), source.autoIncrement()));
  }

  /// Adds a column, or merges it with an inherited one.
  void declareColumn(Name name, SqlType type) {
    if (draft.columns.stream().noneMatch(c -> c.name().equals(name.text()))
        || !draft.declare(Ancestry.part(draft.column(name)))) {
      draft.addColumn(name, type);
    } else {
      merge(name, type);
    }
  }

  /// Checks that a second definition of a column has the same type.
  void merge(Name name, SqlType type) {
    if (!draft.column(name).type().equals(type)) {
      throw new SqlException(
              SqlState.DATATYPE_MISMATCH, draft.describe(name) + " has a type conflict")
          .withDetail(draft.column(name).type() + " versus " + type);
    }
    draft
        .ddl
        .statement()
        .notice(
            Notice.of("merging column " + Names.quote(name.text()) + " with inherited definition"));
  }
}

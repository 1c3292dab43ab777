package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;
import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Policy;
import dev.varve.sql.catalog.Publication;
import dev.varve.sql.catalog.PublicationMember;
import dev.varve.sql.catalog.Publications;
import dev.varve.sql.catalog.ReplicaIdentity;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.exec.RowExpression;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.ReplicationCommand.Edit;
import dev.varve.sql.syntax.ReplicationCommand.Member;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Changes which tables a publication includes, and how they appear in it.
record PublicationMembers(DdlContext ddl, Publication publication) {
  private Publications publications() {
    return Publications.of(ddl.schema().catalog());
  }

  void edit(Edit edit, List<Member> members) {
    if (publication.allTables()) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, describe() + " is defined as FOR ALL TABLES");
    }
    // Replacing the entry orders concurrent changes of its members.
    ddl.editor().set(ddl.schema().with(publication.withName(publication.name())));
    if (edit == Edit.SET) {
      publications().members(publication).forEach(this::remove);
    }
    Map<Integer, Member> seen = new HashMap<>();
    for (Member member : members.stream().flatMap(this::withDescendants).toList()) {
      Entry target = member.schema() ? schema(member.name()) : ddl.schema().relation(member.name());
      Member earlier = seen.put(target.id(), member);
      if (earlier != null && isWhole(earlier) && isWhole(member)) {
        continue;
      }
      if (edit == Edit.DROP) {
        drop(target, member);
      } else {
        add(target, member);
      }
    }
    validate();
  }

  private Stream<Member> withDescendants(Member member) {
    Table table = member.schema() || member.only() ? null : ddl.schema().findTable(member.name());
    return Stream.concat(
        Stream.of(member),
        Stream.ofNullable(table)
            .flatMap(parent -> ddl.schema().descendants(parent).stream())
            .map(
                each ->
                    new Name(ddl.schema().schemaName(each), each.name(), member.name().position()))
            .map(name -> new Member(false, name, member.columns(), member.filter(), true)));
  }

  private static boolean isWhole(Member member) {
    return member.columns().isEmpty() && member.filter() == null;
  }

  private String describe() {
    return "publication " + Names.quote(publication.name());
  }

  private Entry schema(Name name) {
    String text =
        name.text().isEmpty() ? requireNonNullElse(ddl.schema().currentSchema(), "") : name.text();
    Namespace schema = ddl.schema().namespace(text, name.position());
    if (schema.isSystem() || schema.isTemporary()) {
      throw error(SqlState.INVALID_PARAMETER_VALUE, "schema", name, "cannot be published");
    }
    return ddl.schema().entry(schema.id());
  }

  private void drop(Entry target, Member written) {
    if (!isWhole(written)) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR, "ALTER PUBLICATION ... DROP takes no column list or WHERE clause");
    }
    PublicationMember member =
        target.id() == 0 ? null : publications().member(publication, target.id());
    if (member == null) {
      throw error(
          SqlState.UNDEFINED_OBJECT,
          target.kind().noun(),
          written.name(),
          "is not part of " + describe());
    }
    remove(member);
  }

  private void remove(PublicationMember member) {
    ddl.editor().set(ddl.schema().without(member.id()));
  }

  private void add(Entry target, Member written) {
    List<Integer> slots = List.of();
    StoredQuery filter = null;
    if (written.schema()) {
      Privileges.requireAdministrator(ddl.statement(), "publish a schema");
    } else if (!publications().isPublishable(target)) {
      throw error(
          SqlState.INVALID_PARAMETER_VALUE,
          "relation",
          written.name(),
          "cannot be published, because it is not a user's permanent table");
    } else {
      Privileges.requireOwner(ddl.statement(), target);
      TableDraft table = new TableDraft(ddl, (Table) target.definition());
      slots = slots(table, written.columns());
      filter = written.filter() == null ? null : filter(table, written.filter());
    }
    if (publications().member(publication, target.id()) != null) {
      throw error(
          SqlState.DUPLICATE_OBJECT,
          target.kind().noun(),
          written.name(),
          "is already member of " + describe());
    }
    ddl.put(
        new Entry(
            new PublicationMember(
                ddl.editor().newId(), publication.id(), target.id(), slots, filter),
            written.schema() ? target.id() : target.namespace()));
  }

  private static List<Integer> slots(TableDraft table, List<Name> columns) {
    Set<Integer> slots = new TreeSet<>();
    for (Name name : columns) {
      if (table.column(name).isVirtual()) {
        throw error(
            SqlState.INVALID_COLUMN_REFERENCE,
            "column",
            name,
            "is virtual and cannot be published");
      }
      if (!slots.add(table.column(name).slot())) {
        throw error(SqlState.DUPLICATE_OBJECT, "column", name, "is listed twice");
      }
    }
    return List.copyOf(slots);
  }

  /// A filter runs in the sessions of all writers, so it must not call a user's code.
  private StoredQuery filter(TableDraft table, Ddl.Source source) {
    String sql = table.expression(source);
    RowExpression condition = table.condition(sql, "WHERE");
    if (!condition.isImmutable()
        || !condition.routines().isEmpty()
        || Stream.concat(
                condition.namedTypes().stream(),
                condition.columns().stream().map(i -> table.columns.get(i).type()))
            .anyMatch(type -> !UserTypes.dependencies(type).isEmpty())) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "invalid publication WHERE expression")
          .withDetail("Only built-in types and immutable built-in functions are allowed.")
          .at(source.position());
    }
    String prefix = Policy.prefix(new Name(ddl.schema().schemaName(table.original), table.name, 0));
    return new Views(ddl)
        .resolve(new Ddl.Source(prefix + sql, source.position() - prefix.length()));
  }

  boolean hasSchemas() {
    return publications().members(publication).stream()
        .anyMatch(member -> ddl.schema().findTable(member.target()) == null);
  }

  /// Rejects the column lists and filters that would have no effect.
  void validate() {
    boolean schemas = hasSchemas();
    for (PublicationMember member : publications().members(publication)) {
      if (schemas && !member.slots().isEmpty()) {
        throw new SqlException(
            SqlState.INVALID_PARAMETER_VALUE,
            describe() + " cannot have both a schema and a column list");
      }
      if ((!member.slots().isEmpty() || member.filter() != null)
          && !publication.viaRoot()
          && ddl.schema().table(member.target()).isPartitioned()) {
        throw new SqlException(
            SqlState.INVALID_PARAMETER_VALUE,
            "a column list or WHERE clause of a partitioned table needs"
                + " publish_via_partition_root");
      }
    }
  }

  /// Executes `REPLICA IDENTITY` on a locked table.
  static void setIdentity(TableDraft table, Ddl.SetReplicaIdentity set) {
    Name name = set.index();
    Index index = null;
    if (name != null) {
      index = new IndexDefinitions(table).find(name);
      if (index.unique() && (index.isComputed() || index.deferral().deferrable())) {
        throw error(
            SqlState.FEATURE_NOT_SUPPORTED,
            "index",
            name,
            "cannot be a replica identity: it is partial or deferrable, or has an expression");
      }
      if (!index.unique()
          || !index.columns().stream().allMatch(i -> table.columns.get(i).notNull())) {
        throw error(
            SqlState.WRONG_OBJECT_TYPE,
            "index",
            name,
            "cannot be a replica identity: it must be unique, and its columns NOT NULL");
      }
    }
    table.ddl.put(
        new ReplicaIdentity(set.kind(), index)
            .applyTo(table.ddl.schema().entry(table.original.id())));
  }
}

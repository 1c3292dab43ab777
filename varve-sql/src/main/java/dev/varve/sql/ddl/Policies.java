package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Policy;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.PolicyCommand;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes the statements about policies, and keeps their roles up to date.
record Policies(DdlContext ddl) {
  void execute(PolicyCommand command) {
    if (command instanceof PolicyCommand.DropPolicy drop && drop.ifExists() && skips(drop)) {
      return;
    }
    Entry table = new Targets(ddl).relation(command.table());
    if (command instanceof PolicyCommand.CreatePolicy) {
      DdlContext.requireKind(table, command.table(), EntryKind.TABLE);
    }
    if (table.kind() == EntryKind.TABLE) {
      var _ = ddl.lock(command.table());
    }
    switch (command) {
      case PolicyCommand.CreatePolicy create -> create(table, create);
      case PolicyCommand.AlterPolicy alter -> alter(table, alter);
      case PolicyCommand.RenamePolicy rename -> {
        requireFree(table, rename.to());
        put(require(table, rename.name()).withName(rename.to().text()));
      }
      case PolicyCommand.DropPolicy drop -> drop(require(table, drop.name()));
      case PolicyCommand.CommentOnPolicy comment ->
          new Comments(ddl)
              .set(ddl.schema().entry(require(table, comment.name()).id()), comment.text());
    }
  }

  private boolean skips(PolicyCommand.DropPolicy drop) {
    if (!ddl.exists(drop.table())) {
      ddl.skipMissing("relation", drop.table());
    } else if (find(ddl.schema().relation(drop.table()), drop.name()) == null) {
      ddl.skipMissing("policy", drop.name());
    } else {
      return false;
    }
    return true;
  }

  private void create(Entry table, PolicyCommand.CreatePolicy create) {
    PolicyCommand.Clauses clauses = create.clauses();
    checkClauses(create.action(), clauses);
    requireFree(table, create.name());
    List<String> roles =
        clauses.roles().isEmpty() ? List.of(Grants.PUBLIC) : roles(clauses.roles());
    if (!roles.isEmpty()) { // A dump may name only roles that are skipped.
      Policy policy =
          new Policy(
              ddl.editor().newId(),
              create.name().text(),
              table.id(),
              create.action(),
              create.permissive(),
              roles,
              condition(table, clauses.using(), null),
              condition(table, clauses.check(), null));
      ddl.put(
          new Entry(policy, table.namespace()).with(Grants.NONE.withOwner(table.grants().owner())));
    }
  }

  private void alter(Entry table, PolicyCommand.AlterPolicy alter) {
    Policy old = require(table, alter.name());
    PolicyCommand.Clauses clauses = alter.clauses();
    checkClauses(old.action(), clauses);
    List<String> roles = clauses.roles().isEmpty() ? old.roles() : roles(clauses.roles());
    if (roles.isEmpty()) {
      var _ = new RoleNames(ddl).require(clauses.roles().getFirst());
    }
    put(
        old.withRoles(roles)
            .with(
                condition(table, clauses.using(), old.using()),
                condition(table, clauses.check(), old.check())));
  }

  private static void checkClauses(PolicyCommand.Action action, PolicyCommand.Clauses clauses) {
    if (action == PolicyCommand.Action.INSERT && clauses.using() != null) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "a policy for INSERT can have only WITH CHECK");
    }
    if ((action == PolicyCommand.Action.SELECT || action == PolicyCommand.Action.DELETE)
        && clauses.check() != null) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR, "a policy for " + action + " can have only USING");
    }
  }

  private List<String> roles(List<Name> names) {
    List<String> roles = new RoleNames(ddl).grantees(names, false).stream().distinct().toList();
    if (roles.size() > 1 && roles.contains(Grants.PUBLIC)) {
      ddl.statement()
          .notice(
              Notice.warning(
                  SqlState.INVALID_PARAMETER_VALUE, "ignoring specified roles other than PUBLIC"));
      return List.of(Grants.PUBLIC);
    }
    return roles;
  }

  private @Nullable StoredQuery condition(
      Entry table, Ddl.@Nullable Source source, @Nullable StoredQuery otherwise) {
    if (source == null) {
      return otherwise;
    }
    String prefix = Policy.prefix(new Name(ddl.schema().namespace(table).name(), table.name(), 0));
    return new Views(ddl)
        .resolve(new Ddl.Source(prefix + source.text(), source.position() - prefix.length()));
  }

  private @Nullable Policy find(Entry table, Name name) {
    return ddl.schema().catalog().policies(table.id()).stream()
        .filter(each -> each.name().equals(name.text()))
        .findAny()
        .orElse(null);
  }

  private Policy require(Entry table, Name name) {
    Policy policy = find(table, name);
    if (policy == null) {
      throw DdlContext.error(
          SqlState.UNDEFINED_OBJECT,
          "policy",
          name,
          "for " + ddl.describe(table) + " does not exist");
    }
    return policy;
  }

  private void requireFree(Entry table, Name name) {
    if (find(table, name) != null) {
      throw DdlContext.error(
          SqlState.DUPLICATE_OBJECT,
          "policy",
          name,
          "for " + ddl.describe(table) + " already exists");
    }
  }

  private void put(Policy policy) {
    ddl.put(ddl.schema().entry(policy.id()).with(policy));
  }

  private void drop(Policy policy) {
    new Drops(ddl, false).drop(List.of(ddl.schema().entry(policy.id())));
  }

  /// Replaces a role in a policy, or removes it if `to` is null. A policy that is left without
  /// roles is dropped.
  void move(Policy policy, String from, @Nullable String to) {
    if (!policy.roles().contains(from)) {
      return;
    }
    List<String> roles =
        policy.roles().stream()
            .flatMap(role -> Stream.ofNullable(role.equals(from) ? to : role))
            .distinct()
            .toList();
    Schema schema = ddl.schema();
    ddl.editor()
        .set(roles.isEmpty() ? schema.without(policy.id()) : schema.with(policy.withRoles(roles)));
  }
}

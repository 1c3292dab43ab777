package dev.varve.sql.ddl;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.Acl;
import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.Securable;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.AccessCommand;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Executes a `GRANT` or `REVOKE` of privileges.
record GrantChange(DdlContext ddl, AccessCommand.Grant grant) {
  void apply() {
    Caller caller = ddl.statement().caller();
    RoleNames roles = new RoleNames(ddl);
    if (grant.grantor() != null && !roles.text(grant.grantor()).equals(caller.user())) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "GRANTED BY must name the current user");
    }
    if (grant.kind().equals("large object")) {
      List<String> grantees = grantees();
      for (AccessCommand.Target target : grant.targets()) {
        new LargeObjectOwners(ddl)
            .change(
                target.name(),
                false,
                header ->
                    header.with(
                        changed(
                            header.grants(),
                            Securable.LARGE_OBJECT,
                            target.name().text(),
                            List.of(),
                            grantees)));
      }
      return;
    }
    List<Entry> entries = new GrantTargets(ddl, grant).entries();
    List<String> grantees = grantees();
    for (Entry found : entries) {
      Entry entry = requireNonNullElse(ddl.schema().catalog().find(found.id()), found);
      Grants current =
          requireNonNullElse(ddl.statement().rights().catalog().find(entry.id()), entry).grants();
      if (!current.equals(entry.grants())) {
        throw ddl.editor().conflict();
      }
      Securable kind = Securable.of(entry.kind());
      Owners.put(
          ddl,
          entry,
          changed(entry.grants(), kind, entry.name(), entry.definition().columns(), grantees));
    }
  }

  private List<String> grantees() {
    List<String> grantees = new RoleNames(ddl).grantees(grant.roles(), grant.revoke());
    if (grant.option() && !grant.revoke() && grantees.contains(Grants.PUBLIC)) {
      throw new SqlException(
          SqlState.INVALID_GRANT_OPERATION, "grant options can only be granted to roles");
    }
    return grantees;
  }

  private Grants changed(
      Grants old, Securable kind, String name, List<Column> columns, List<String> grantees) {
    Grants result = old;
    for (AccessCommand.Right right : grant.rights()) {
      boolean whole = right.columns().isEmpty();
      if (!whole && kind != Securable.TABLE) {
        throw new SqlException(
            SqlState.INVALID_GRANT_OPERATION, "only a table or a view has privileges on columns");
      }
      Set<Privilege> wanted = privileges(right, whole ? kind : Securable.COLUMN);
      Acl all = result.effective(kind);
      if (whole && !grantees.isEmpty()) {
        Grantor grantor = grantor(result, kind, List.of(all), wanted, name, right);
        result =
            grantor.privileges.isEmpty()
                ? result
                : result.with(change(result, all, grantor, grantees));
        for (Column column : grant.revoke() ? columns : List.<Column>of()) {
          result = result.with(column.slot(), change(result, result.of(column), grantor, grantees));
        }
      }
      for (Name written : right.columns()) {
        Column column =
            columns.stream()
                .filter(each -> each.name().equals(written.text()))
                .findFirst()
                .orElseThrow(() ->
                    DdlContext.error(
                        SqlState.UNDEFINED_COLUMN, "column", written, "does not exist"));
        Grantor grantor =
            grantor(result, kind, List.of(all, result.of(column)), wanted, name, right);
        result = result.with(column.slot(), change(result, result.of(column), grantor, grantees));
      }
    }
    return revokeOrphans(result);
  }

  /// The role in whose name the caller acts, and those of the privileges that it may grant.
  private record Grantor(String key, Set<Privilege> privileges) {}

  private Grantor grantor(
      Grants grants,
      Securable kind,
      List<Acl> lists,
      Set<Privilege> wanted,
      String name,
      AccessCommand.Right right) {
    Rights rights = ddl.statement().rights();
    String user = ddl.statement().caller().user();
    if (rights.allows(user, grants, kind, Privilege.OWNER)) {
      return new Grantor(Acl.OWNER, wanted);
    }
    Grantor best = new Grantor(user, Set.of());
    for (String role : rights.inherited(user)) {
      Set<Privilege> options = new TreeSet<>();
      lists.forEach(list -> options.addAll(list.grantable(role)));
      options.retainAll(wanted);
      best = options.size() > best.privileges.size() ? new Grantor(role, options) : best;
    }
    boolean none = best.privileges.isEmpty();
    // Revoking from a table also revokes from its columns, on which only some privileges count.
    boolean ofColumns =
        kind == Securable.TABLE
            && (!right.columns().isEmpty()
                || (grant.revoke() && !Collections.disjoint(wanted, Securable.COLUMN.possible())));
    if (none
        && (ofColumns ? Securable.COLUMN : kind)
            .possible().stream()
                .noneMatch(each ->
                    rights.allows(user, grants, kind, each)
                        || rights.allows(user, grants.with(lists.getLast()), kind, each))) {
      throw Privileges.denied(
          "user " + Names.quote(user) + " has no privileges on " + Names.quote(name));
    }
    if (none || (best.privileges.size() < wanted.size() && !right.name().text().equals("all"))) {
      ddl.statement()
          .notice(
              Notice.warning(
                  grant.revoke() ? SqlState.PRIVILEGE_NOT_REVOKED : SqlState.PRIVILEGE_NOT_GRANTED,
                  "%s privileges were %s for %s"
                      .formatted(
                          none ? "no" : "not all",
                          grant.revoke() ? "revoked" : "granted",
                          Names.quote(name))));
    }
    return best;
  }

  private Acl change(Grants grants, Acl list, Grantor grantor, List<String> grantees) {
    Acl result = list;
    for (String grantee : grantees) {
      // The administrators' objects show an administrator as their owner.
      boolean owns =
          grants.owner() == null
              && grantee.equals(Role.DEFAULT)
              && ddl.statement().rights().isSuperuser(grantee);
      String key = owns ? Acl.OWNER : grants.key(grantee);
      result =
          grant.revoke()
              ? result.revoke(key, grantor.key, grantor.privileges, grant.option())
              : result.grant(key, grantor.key, grantor.privileges, grant.option());
    }
    return result;
  }

  private Grants revokeOrphans(Grants grants) {
    if (!grant.revoke()) {
      return grants;
    }
    Grants result = grants.withoutOrphans();
    if (!grant.cascade() && !result.equals(grants)) {
      throw dependentGrants();
    }
    return result;
  }

  static SqlException dependentGrants() {
    return new SqlException(
        SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
        "dependent privileges exist; use CASCADE to revoke them too");
  }

  private static Set<Privilege> privileges(AccessCommand.Right right, Securable kind) {
    if (right.name().text().equals("all")) {
      return kind.possible();
    }
    Privilege privilege = Privilege.named(right.name().text());
    if (privilege == null || !kind.possible().contains(privilege)) {
      throw DdlContext.error(
          privilege == null ? SqlState.SYNTAX_ERROR : SqlState.INVALID_GRANT_OPERATION,
          "privilege",
          right.name(),
          "is not one of " + new TreeSet<>(kind.possible()));
    }
    return Set.of(privilege);
  }

  /// Changes the privileges on the objects that some roles, or else the caller, will create.
  void applyToDefaults(List<Name> creators, List<Name> schemas) {
    Securable kind = GrantTargets.securable(grant.kind());
    if (grant.rights().stream().anyMatch(right -> !right.columns().isEmpty())
        || Set.of(Securable.DATABASE, Securable.LANGUAGE, Securable.TABLESPACE).contains(kind)
        || (!schemas.isEmpty() && (kind == Securable.SCHEMA || kind == Securable.LARGE_OBJECT))) {
      throw new SqlException(
          SqlState.INVALID_GRANT_OPERATION, "these objects cannot have such default privileges");
    }
    List<Integer> namespaces =
        schemas.isEmpty()
            ? List.of(Namespace.ROOT)
            : schemas.stream()
                .map(name -> ddl.schema().namespace(name.text(), name.position()).id())
                .toList();
    RoleNames roles = new RoleNames(ddl);
    List<String> grantees = grantees();
    for (Name name :
        creators.isEmpty() ? List.of(new Name(AccessCommand.CURRENT_USER, 0)) : creators) {
      Role role = roles.requireOrRestore(name);
      if (!roles.rights().actsFor(ddl.statement().caller().user(), role.name())) {
        throw Privileges.denied(
            "only a member of " + Names.quote(role.name()) + " may change its default privileges");
      }
      roles.save(withDefaults(role, namespaces, kind, grantees));
    }
  }

  private Role withDefaults(
      Role role, List<Integer> namespaces, Securable kind, List<String> grantees) {
    int database = ddl.schema().path().database();
    List<Role.Defaults> all = new ArrayList<>(role.defaults());
    for (int namespace : namespaces) {
      Acl list = role.defaults(database, namespace, kind);
      for (AccessCommand.Right right : grant.rights()) {
        list =
            change(
                Grants.NONE.withOwner(role.name()),
                list,
                new Grantor(Acl.OWNER, privileges(right, kind)),
                grantees);
      }
      all.removeIf(each -> each.isFor(database, namespace, kind));
      all.add(new Role.Defaults(database, namespace, kind, list));
    }
    return role.withDefaults(all.stream().filter(GrantChange::differsFromInitial).toList());
  }

  static boolean differsFromInitial(Role.Defaults defaults) {
    Acl initial = defaults.namespace() == Namespace.ROOT ? defaults.kind().initial() : Acl.EMPTY;
    return !Set.copyOf(defaults.acl().items()).equals(Set.copyOf(initial.items()));
  }
}

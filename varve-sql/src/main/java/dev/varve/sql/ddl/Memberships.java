package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.AccessCommand;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Grants and revokes memberships in roles.
record Memberships(DdlContext ddl) {
  void grant(List<Name> groups, List<Name> members, Map<String, Boolean> options) {
    apply(new AccessCommand.GrantRoles(false, groups, members, options, null, false));
  }

  void apply(AccessCommand.GrantRoles command) {
    RoleNames roles = new RoleNames(ddl);
    for (Name member : command.members()) {
      for (Name group : command.groups()) {
        change(command, roles.requireOrRestore(group).name(), roles.requireOrRestore(member));
      }
    }
  }

  private void change(AccessCommand.GrantRoles command, String group, Role member) {
    String grantor = grantor(command.grantor(), group);
    List<Role.Membership> all = new ArrayList<>(member.memberships());
    Role.Membership old =
        all.stream()
            .filter(m -> m.group().equals(group) && m.grantor().equals(grantor))
            .findFirst()
            .orElse(null);
    String subject = "role " + Names.quote(member.name());
    String object = " of role " + Names.quote(group) + " by grant of " + Names.quote(grantor);
    if (command.revoke() && old == null) {
      ddl.statement()
          .notice(Notice.warning(SqlState.WARNING, subject + " is not a member" + object));
      return;
    }
    if (!command.revoke()
        && ddl.statement().rights().groups(group, _ -> true).contains(member.name())) {
      throw new SqlException(
          SqlState.INVALID_GRANT_OPERATION,
          "role " + Names.quote(group) + " is a member of " + subject);
    }
    all.remove(old);
    Map<String, Boolean> options = command.options();
    if (!command.revoke() || !options.isEmpty()) {
      all.add(
          new Role.Membership(
              group,
              grantor,
              options.getOrDefault("admin", old != null && old.admin()),
              options.getOrDefault(
                  "inherit", old != null ? old.inherit() : member.is(Role.Attribute.INHERIT)),
              options.getOrDefault("set", old == null || old.set())));
      if (all.getLast().equals(old)) {
        ddl.statement().notice(Notice.of(subject + " is already a member" + object));
        return;
      }
    }
    new RoleNames(ddl).save(member.withMemberships(all));
    if (old != null && old.admin()) {
      revokeOrphans(group, command.cascade());
    }
  }

  /// Returns the role in whose name the caller grants a group.
  private String grantor(@Nullable Name named, String group) {
    Rights rights = ddl.statement().rights();
    Caller caller = ddl.statement().caller();
    if (rights.isSuperuser(group)) {
      Privileges.requireAdministrator(ddl.statement(), "grant or revoke a superuser's role");
    }
    String acting = named == null ? caller.user() : new RoleNames(ddl).require(named).name();
    String grantor = rights.isSuperuser(acting) ? Role.DEFAULT : rights.adminThrough(acting, group);
    if (grantor == null
        || !rights.actsFor(caller.user(), acting)
        || (rights.isSuperuser(acting) && !caller.isAdministrator())) {
      throw Privileges.denied(
          "only a role with ADMIN OPTION on " + Names.quote(group) + " may grant or revoke it");
    }
    return grantor;
  }

  /// Revokes the memberships that no chain of `ADMIN OPTION` connects with an administrator.
  void revokeOrphans(String group, boolean cascade) {
    RoleNames roles = new RoleNames(ddl);
    List<Role> stored = roles.stored();
    Set<String> admins = new HashSet<>(Set.of(Role.DEFAULT));
    for (int known = 0; known < admins.size(); ) {
      known = admins.size();
      for (Role role : stored) {
        if (role.memberships().stream()
            .anyMatch(m -> m.group().equals(group) && m.admin() && admins.contains(m.grantor()))) {
          admins.add(role.name());
        }
      }
    }
    for (Role role : stored) {
      List<Role.Membership> rest = new ArrayList<>(role.memberships());
      if (rest.removeIf(m -> m.group().equals(group) && !admins.contains(m.grantor()))) {
        if (!cascade) {
          throw GrantChange.dependentGrants();
        }
        roles.save(role.withMemberships(rest));
      }
    }
  }
}

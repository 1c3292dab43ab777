package dev.varve.sql.storage.schema;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Policy;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.storage.LargeObjectPages;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.txn.WriteSet;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The locks on roles. Entries refer to those by name, and not through dependencies.
///
/// @param seen the committed catalog of the statement
record RoleLocks(StatementContext context, CatalogLocks locks, Catalog seen) {
  /// Takes the locks for one change that leads to a catalog.
  void cover(Catalog.Change change, Catalog to) {
    Set<String> known = mentions(change.before());
    mentions(change.after()).stream()
        .filter(name -> !known.contains(name))
        .forEach(name -> context.transaction().locks().keepRole(seen, name));
    Role before = roleOf(change.before());
    Role after = roleOf(change.after());
    if (before != null && (after == null || !after.name().equals(before.name()))) {
      remove(before.name());
    }
    if (after != null && !groups(before).containsAll(groups(after))) {
      join(after, to);
    }
  }

  /// Ensures that the statement knows every entry and large object that names a role.
  private void remove(String name) {
    lock(name, WriteSet.REMOVE);
    locks.require(!LargeObjectPages.hasNewMention(context, name));
    Catalog latest = locks.latest();
    locks.require(
        latest == seen
            || latest.entries().stream()
                .noneMatch(
                    each ->
                        mentions(each).contains(name)
                            && !mentions(seen.find(each.id())).contains(name)));
  }

  /// Keeps the groups above a member from joining others, which could form a cycle.
  private void join(Role member, Catalog catalog) {
    lock(member.name(), WriteSet.WRITE);
    Set<String> visited = new HashSet<>();
    for (Queue<String> above = new ArrayDeque<>(groups(member)); !above.isEmpty(); ) {
      String name = above.remove();
      if (visited.add(name)) {
        lock(name, WriteSet.SHARE);
        locks.require(
            groups(Role.stored(seen, name)).containsAll(groups(Role.stored(locks.latest(), name))));
        above.addAll(groups(Role.stored(catalog, name)));
      }
    }
  }

  private void lock(String name, int modes) {
    context.transaction().locks().lockRole(name, modes);
  }

  private static @Nullable Role roleOf(@Nullable Entry entry) {
    return entry != null && entry.definition() instanceof Role role ? role : null;
  }

  private static List<String> groups(@Nullable Role role) {
    return role == null
        ? List.of()
        : role.memberships().stream().map(Role.Membership::group).toList();
  }

  private static Set<String> mentions(@Nullable Entry entry) {
    if (entry == null) {
      return Set.of();
    }
    Set<String> names = new TreeSet<>(entry.grants().roles());
    if (entry.definition() instanceof Policy policy) {
      names.addAll(policy.roles());
    } else if (entry.definition() instanceof Role role) {
      names.addAll(groups(role));
      role.defaults()
          .forEach(each -> each.acl().items().forEach(item -> names.add(item.grantee())));
    }
    return names;
  }
}

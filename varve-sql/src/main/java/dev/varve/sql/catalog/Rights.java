package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides what roles may do, according to one catalog.
public record Rights(Catalog catalog, Caller caller) {
  /// Returns the role with this name, or null.
  public @Nullable Role find(String name) {
    Role stored = Role.stored(catalog, name);
    if (stored != null && !stored.is(Role.Attribute.EXTERNAL)) {
      return stored;
    }
    boolean exists =
        Role.PREDEFINED.containsKey(name)
            || isAccount(name)
            || name.equals(caller.user())
            || (caller.accounts().isInProcess() && (stored != null || isMentioned(name)));
    return exists ? external(name) : null;
  }

  /// Returns the role with this name, or throws.
  public Role require(String name) {
    Role role = find(name);
    if (role == null) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT, "role " + Names.quote(name) + " does not exist");
    }
    return role;
  }

  /// Returns whether a name is that of an account.
  public boolean isAccount(String name) {
    return caller.accounts().access(name) != Accounts.Access.ABSENT;
  }

  /// Returns whether a name owns anything or appears in any privilege.
  public boolean isMentioned(String name) {
    return catalog.entries().stream().anyMatch(entry -> entry.roles().contains(name));
  }

  private Role external(String name) {
    Role stored = Role.stored(catalog, name);
    if (stored != null) {
      return stored;
    }
    Role role = new Role(0, name, Set.of(Role.Attribute.EXTERNAL, Role.Attribute.INHERIT));
    return name.equals("pg_monitor") && !isAccount(name)
        ? role.withMemberships(
            Stream.of("pg_read_all_settings", "pg_read_all_stats")
                .map(group -> new Role.Membership(group, Role.DEFAULT, false, true, true))
                .toList())
        : role;
  }

  /// Returns all roles, including deleted accounts that still hold something, with the attributes
  /// that their accounts imply.
  public List<Role> all() {
    Set<String> names = new TreeSet<>(caller.accounts().names());
    names.add(Role.DEFAULT);
    names.add(caller.user());
    names.addAll(Role.PREDEFINED.keySet());
    for (Entry entry : catalog.entries()) {
      names.addAll(entry.definition() instanceof Role role ? Set.of(role.name()) : entry.roles());
    }
    return names.stream().map(this::external).map(this::withAccount).toList();
  }

  private Role withAccount(Role role) {
    if (!role.is(Role.Attribute.EXTERNAL)) {
      return role;
    }
    Accounts.Access access = caller.accounts().access(role.name());
    Role result = role.with(Role.Attribute.LOGIN, access.compareTo(Accounts.Access.USER) >= 0);
    if (access == Accounts.Access.ADMINISTRATOR) {
      for (Role.Attribute attribute : EnumSet.complementOf(EnumSet.of(Role.Attribute.INHERIT))) {
        result = result.with(attribute, true);
      }
    }
    return result;
  }

  /// Returns the role with this object identifier, or null.
  public @Nullable Role find(long oid) {
    return oid == Role.DEFAULT_OID
        ? withAccount(external(Role.DEFAULT))
        : all().stream().filter(role -> Role.oid(role.name()) == oid).findFirst().orElse(null);
  }

  /// Returns whether a role needs no privileges. Null stands for the administrators.
  public boolean isSuperuser(@Nullable String name) {
    return name == null
        || (name.equals(caller.user())
            ? caller.isAdministrator()
            : isSuperuser(catalog, caller.accounts(), name));
  }

  /// Returns whether an account is an administrator, or a role has `SUPERUSER`.
  public static boolean isSuperuser(Catalog catalog, Accounts accounts, String name) {
    Role role = Role.stored(catalog, name);
    return (role != null && !role.is(Role.Attribute.EXTERNAL))
        ? role.is(Role.Attribute.SUPERUSER)
        : accounts.access(name) == Accounts.Access.ADMINISTRATOR;
  }

  /// Returns whether a role is a superuser or has an attribute. Attributes are not inherited.
  public boolean has(String name, Role.Attribute attribute) {
    return isSuperuser(name) || external(name).is(attribute);
  }

  /// Returns a role and the groups that it reaches through memberships of one sort.
  public Set<String> groups(String name, Predicate<Role.Membership> followed) {
    List<Role.Membership> direct = external(name).memberships();
    if (direct.isEmpty()) {
      return Set.of(name);
    }
    Set<String> found = new LinkedHashSet<>(List.of(name));
    for (Deque<Role.Membership> pending = new ArrayDeque<>(direct); !pending.isEmpty(); ) {
      Role.Membership next = pending.remove();
      if (followed.test(next) && found.add(next.group())) {
        pending.addAll(external(next.group()).memberships());
      }
    }
    return Collections.unmodifiableSet(found);
  }

  /// Returns a role and the groups whose privileges it holds.
  public Set<String> inherited(String name) {
    return groups(name, Role.Membership::inherit);
  }

  /// Returns whether a role holds all privileges of another.
  public boolean actsFor(String name, String other) {
    return isSuperuser(name) || inherited(name).contains(other);
  }

  /// Returns whether a role has the powers of a built-in group. An account that merely has the
  /// group's name does not.
  public boolean isInBuiltIn(String name, String group) {
    return actsFor(name, group) && (!name.equals(group) || isSuperuser(name) || !isAccount(name));
  }

  /// Returns whether a role may `SET ROLE` to another.
  public boolean maySet(String name, String other) {
    return isSuperuser(name) || groups(name, Role.Membership::set).contains(other);
  }

  /// Returns the role through which one has `ADMIN OPTION` on a group, or null.
  public @Nullable String adminThrough(String name, String group) {
    for (String each : inherited(name)) {
      if (external(each).memberships().stream()
          .anyMatch(m -> m.admin() && m.group().equals(group))) {
        return each;
      }
    }
    return null;
  }

  /// Returns whether the caller holds a privilege on an entry.
  public boolean allows(Entry entry, Privilege privilege) {
    return caller.isAdministrator() || allows(caller.user(), entry, privilege);
  }

  /// Returns whether a role holds a privilege on an entry, by the entry's grants in this catalog. A
  /// null role stands for the administrators.
  public boolean allows(@Nullable String name, Entry entry, Privilege privilege) {
    return allows(name, grants(name, entry), Securable.of(entry.kind()), privilege);
  }

  /// Returns whether a role holds a privilege on an object.
  public boolean allows(@Nullable String name, Grants grants, Securable kind, Privilege privilege) {
    if (name == null || isSuperuser(name)) {
      return true;
    }
    Set<String> roles = inherited(name);
    boolean owns = owns(roles, grants);
    if (privilege == Privilege.OWNER) {
      return owns;
    }
    return (grants.acl() == null
            ? owns || kind.isPublic(privilege)
            : holds(roles, owns, grants.acl(), privilege))
        || isPredefined(name, kind, privilege);
  }

  /// Returns whether a role holds a privilege on a column or on its whole relation.
  public boolean allows(@Nullable String name, Entry entry, Column column, Privilege privilege) {
    if (name == null || allows(name, entry, privilege)) {
      return true;
    }
    Set<String> roles = inherited(name);
    Grants grants = grants(name, entry);
    return holds(roles, owns(roles, grants), grants.of(column), privilege);
  }

  /// Returns whether a role may grant a privilege, given the lists that count.
  public boolean mayGrant(String name, Grants grants, List<Acl> lists, Privilege privilege) {
    Set<String> roles = inherited(name);
    return isSuperuser(name)
        || owns(roles, grants)
        || roles.stream()
            .anyMatch(
                role -> lists.stream().anyMatch(list -> list.grantable(role).contains(privilege)));
  }

  /// Returns the grants that apply to a role. The state of a roll-up belongs to the owner of its
  /// view. It can hold more than the view shows, so others need to read both the view and all of
  /// its source.
  public Grants grants(@Nullable String name, Entry entry) {
    RollUp mark = RollUp.of(entry);
    Entry view = mark == null ? null : catalog.find(mark.view());
    Entry source = mark == null ? null : catalog.find(mark.source());
    if (view == null || source == null) {
      return requireNonNullElse(catalog.find(entry.id()), entry).grants();
    }
    Grants owned = Grants.NONE.withOwner(view.grants().owner());
    return name != null && isReadable(name, view) && isReadable(name, source)
        ? owned.grant(Securable.TABLE, name, Set.of(Privilege.SELECT))
        : owned;
  }

  private boolean isReadable(String name, Entry relation) {
    Entry schema = catalog.find(relation.namespace());
    return schema != null
        && allows(name, schema, Privilege.USAGE)
        && allows(name, relation, Privilege.SELECT)
        && !new RowSecurity(this).restricts(name, relation);
  }

  private static boolean owns(Set<String> roles, Grants grants) {
    return grants.owner() != null && roles.contains(grants.owner());
  }

  private static boolean holds(Set<String> roles, boolean owns, Acl list, Privilege privilege) {
    for (Acl.Item item : list.items()) {
      String grantee = item.grantee();
      if (item.privileges().contains(privilege)
          && (grantee.equals(Acl.OWNER)
              ? owns
              : grantee.equals(Grants.PUBLIC) || roles.contains(grantee))) {
        return true;
      }
    }
    return false;
  }

  private boolean isPredefined(String name, Securable kind, Privilege privilege) {
    boolean reads = isInBuiltIn(name, "pg_read_all_data");
    boolean writes = isInBuiltIn(name, "pg_write_all_data");
    return switch (privilege) {
      case USAGE -> kind == Securable.SCHEMA && (reads || writes);
      case SELECT -> reads;
      case INSERT, UPDATE, DELETE -> writes;
      default -> false;
    };
  }

  /// Returns the owner and privileges of an object that the caller creates in a schema.
  public Grants forNew(Securable kind, int database, int namespace) {
    return forNew(caller.user(), kind, database, namespace).withOwner(owner(caller.user()));
  }

  /// Returns the owner and privileges of a new object that belongs to an entry.
  public Grants forPartOf(Entry whole, Securable kind, int database) {
    String owner = whole.grants().owner();
    return forNew(requireNonNullElse(owner, caller.user()), kind, database, whole.namespace())
        .withOwner(owner);
  }

  private Grants forNew(String creator, Securable kind, int database, int namespace) {
    Role role = external(creator);
    if (role.defaults().isEmpty()) {
      return Grants.NONE;
    }
    Acl list = role.defaults(database, Namespace.ROOT, kind);
    if (namespace != Namespace.ROOT) {
      for (Acl.Item item : role.defaults(database, namespace, kind).items()) {
        list = list.plus(item);
      }
    }
    return list.equals(kind.initial()) ? Grants.NONE : Grants.NONE.with(list);
  }

  /// Returns how a role is recorded as an owner. An account that is an administrator owns nothing
  /// by name, so its objects outlive it.
  public @Nullable String owner(String name) {
    return external(name).is(Role.Attribute.EXTERNAL) && isSuperuser(name) ? null : name;
  }
}

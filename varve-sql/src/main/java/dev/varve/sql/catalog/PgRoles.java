package dev.varve.sql.catalog;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Owners and privileges as the system tables show them.
public final class PgRoles {
  /// The identifier of the role that owns built-in objects and those without an owner.
  public static final long DEFAULT = Role.DEFAULT_OID;

  /// The system tables that only an administrator may read.
  public static final Set<String> RESTRICTED = Set.of("pg_authid", "pg_shadow", "pg_largeobject");

  private PgRoles() {}

  /// Returns a role's identifier, which follows from its name.
  public static long oid(String name) {
    return Role.oid(name);
  }

  /// Returns the identifier of an entry's owner.
  public static long owner(Entry entry) {
    String owner = entry.grants().owner();
    return owner == null ? DEFAULT : oid(owner);
  }

  /// Returns an entry's privileges as the texts of `aclitem`s, or null if it has none.
  public static @Nullable List<String> acl(Entry entry) {
    return acl(entry.grants());
  }

  /// Like [#acl(Entry)], for any object.
  public static @Nullable List<String> acl(Grants grants) {
    return grants.acl() == null ? null : texts(grants, grants.acl());
  }

  /// Returns one of an object's lists as the texts of `aclitem`s.
  public static List<String> texts(Grants grants, Acl list) {
    return grants.named(list).items().stream().map(Acl.Item::text).toList();
  }
}

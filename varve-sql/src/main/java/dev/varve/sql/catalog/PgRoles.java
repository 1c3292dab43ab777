package dev.varve.sql.catalog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Owners and privileges as the system tables show them.
public final class PgRoles {
  /// The identifier of the role that owns built-in objects and those without an owner.
  public static final long DEFAULT = Role.DEFAULT_OID;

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

  /// Returns the name of a role that owns an object, or null.
  public static @Nullable String name(Schema schema, long oid) {
    if (oid == DEFAULT) {
      return Caller.EMBEDDED.user();
    }
    for (Entry entry : schema.catalog().entries()) {
      if (owner(entry) == oid) {
        return entry.grants().owner();
      }
    }
    return null;
  }

  /// Returns an entry's privileges as the texts of `aclitem`s, or null if it has none.
  public static @Nullable List<String> acl(Entry entry) {
    Acl acl = entry.grants().acl();
    return acl == null
        ? null
        : entry.grants().named(acl).items().stream().map(Acl.Item::text).toList();
  }
}

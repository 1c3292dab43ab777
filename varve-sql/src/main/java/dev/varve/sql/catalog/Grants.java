package dev.varve.sql.catalog;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The privileges that users hold on one entry. Every change creates a new instance.
public record Grants(Map<String, Set<Privilege>> byUser) {
  /// The user that stands for everyone.
  public static final String PUBLIC = "";

  /// No privileges.
  public static final Grants NONE = new Grants(Map.of());

  /// Returns a user's own privileges.
  public Set<Privilege> of(String user) {
    return byUser.getOrDefault(user, Set.of());
  }

  /// Returns whether a user holds a privilege directly, as the owner or through `PUBLIC`.
  public boolean allows(String user, Privilege privilege) {
    return of(user).contains(privilege)
        || of(user).contains(Privilege.OWNER)
        || of(PUBLIC).contains(privilege);
  }

  /// Returns the owner, or null if the object belongs to the administrators.
  public @Nullable String owner() {
    return byUser.entrySet().stream()
        .filter(entry -> entry.getValue().contains(Privilege.OWNER))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  /// Replaces the owner; null stands for the administrators.
  public Grants withOwner(@Nullable String user) {
    String old = owner();
    Grants rest = old == null ? this : change(old, Set.of(Privilege.OWNER), true);
    return user == null ? rest : rest.change(user, Set.of(Privilege.OWNER), false);
  }

  /// Grants or revokes privileges.
  public Grants change(String user, Set<Privilege> privileges, boolean revoke) {
    Set<Privilege> held = new TreeSet<>(of(user));
    if (revoke) {
      held.removeAll(privileges);
    } else {
      held.addAll(privileges);
    }
    Map<String, Set<Privilege>> users = new TreeMap<>(byUser);
    users.put(user, held);
    users.values().removeIf(Set::isEmpty);
    return new Grants(users);
  }

  /// Moves all that one user holds to another.
  public Grants move(String from, String to) {
    return change(from, of(from), true).change(to, of(from), false);
  }
}

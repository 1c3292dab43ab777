package dev.varve.sql.catalog;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The privileges that users hold on each object. Every change creates a new instance.
///
/// @param byObject maps a key from [#key] or [#SCHEMA], and then a user, to the privileges
public record Grants(Map<String, Map<String, Set<Privilege>>> byObject) {
  /// The key of the schema.
  public static final String SCHEMA = "s";

  /// The user that stands for everyone.
  public static final String PUBLIC = "";

  /// No privileges.
  public static final Grants NONE = new Grants(Map.of());

  /// Returns a table's key, which survives a rename.
  public static String key(Table table) {
    return "t" + table.id();
  }

  /// Returns a view's key.
  public static String key(View view) {
    return "v" + view.name();
  }

  /// Returns the privileges on an object by user.
  public Map<String, Set<Privilege>> on(String object) {
    return byObject.getOrDefault(object, Map.of());
  }

  /// Returns whether a user holds a privilege directly, as the owner or through `PUBLIC`.
  public boolean allows(String object, String user, Privilege privilege) {
    Set<Privilege> own = on(object).getOrDefault(user, Set.of());
    return own.contains(privilege)
        || own.contains(Privilege.OWNER)
        || on(object).getOrDefault(PUBLIC, Set.of()).contains(privilege);
  }

  /// Returns the owner, or null if an administrator created the object.
  public @Nullable String owner(String object) {
    return on(object).entrySet().stream()
        .filter(entry -> entry.getValue().contains(Privilege.OWNER))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  /// Grants or revokes privileges.
  public Grants change(String object, String user, Set<Privilege> privileges, boolean revoke) {
    Set<Privilege> held = new TreeSet<>(on(object).getOrDefault(user, Set.of()));
    if (revoke) {
      held.removeAll(privileges);
    } else {
      held.addAll(privileges);
    }
    Map<String, Set<Privilege>> users = new TreeMap<>(on(object));
    users.put(user, held);
    users.values().removeIf(Set::isEmpty);
    return replace(object, users);
  }

  /// Returns whether a user holds any privilege directly or owns anything.
  public boolean mentions(String user) {
    return byObject.values().stream().anyMatch(users -> users.containsKey(user));
  }

  /// Moves all that a user holds to a name that cannot log in. Dropping it instead would make the
  /// user's views read with an administrator's privileges.
  public Grants retire(String user) {
    int number = 1;
    while (mentions(retired(user, number))) {
      number++;
    }
    Grants result = this;
    for (String object : byObject.keySet()) {
      Set<Privilege> held = on(object).getOrDefault(user, Set.of());
      result =
          result
              .change(object, user, held, true)
              .change(object, retired(user, number), held, false);
    }
    return result;
  }

  private static String retired(String user, int number) {
    return user + " (deleted " + number + ")";
  }

  /// Replaces all privileges on an object.
  public Grants replace(String object, Map<String, Set<Privilege>> users) {
    if (users.equals(on(object))) {
      return this;
    }
    Map<String, Map<String, Set<Privilege>>> all = new HashMap<>(byObject);
    all.compute(object, (_, _) -> users.isEmpty() ? null : users);
    return new Grants(all);
  }
}

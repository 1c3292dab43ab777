package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNullElse;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides whose rows a table's policies restrict, and which of them apply. Like privileges, this
/// follows the latest catalog, and not a transaction's snapshot.
public record RowSecurity(Rights rights) {
  /// Returns whether policies restrict the caller's use of a table.
  public boolean restricts(Entry table) {
    return latest(table).flags().contains(Entry.Flag.ROW_SECURITY)
        && restricts(rights.caller().user(), table);
  }

  /// Returns whether policies restrict a role's use of a table. Null stands for the administrators.
  public boolean restricts(@Nullable String role, Entry table) {
    Set<Entry.Flag> flags = latest(table).flags();
    return role != null
        && flags.contains(Entry.Flag.ROW_SECURITY)
        && !rights.has(role, Role.Attribute.BYPASSRLS)
        && (flags.contains(Entry.Flag.FORCE_ROW_SECURITY)
            || !rights.allows(role, table, Privilege.OWNER));
  }

  /// Returns the policies that apply to a role in order of name, or null if it is not restricted.
  public @Nullable List<Policy> policies(@Nullable String role, Entry table) {
    if (role == null || !restricts(role, table)) {
      return null;
    }
    Set<String> held = rights.inherited(role);
    return rights.catalog().policies(table.id()).stream()
        .filter(
            policy ->
                policy.roles().stream()
                    .anyMatch(each -> each.equals(Grants.PUBLIC) || held.contains(each)))
        .toList();
  }

  /// Returns the role as which a view, or else the statement itself, uses its tables.
  public @Nullable String role(@Nullable String reader, @Nullable Entry view) {
    return view == null || (view.definition() instanceof View v && v.securityInvoker())
        ? reader
        : latest(view).grants().owner();
  }

  private Entry latest(Entry entry) {
    return requireNonNullElse(rights.catalog().find(entry.id()), entry);
  }
}

package dev.varve.sql.plan;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Policy;
import dev.varve.sql.catalog.RowSecurity;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The policies that a plan has applied to each of its tables, also where there were none. The plan
/// is valid while they stay the same.
public final class PolicyUses {
  /// @param policies null if the table's rows are not restricted
  private record Decision(
      Use use, Entry table, @Nullable Entry view, @Nullable List<Policy> policies) {}

  private final @Nullable String reader;
  private final List<Decision> decisions = new ArrayList<>();

  /// Creates an empty list for a user's statement. A null user is an administrator.
  public PolicyUses(@Nullable String reader) {
    this.reader = reader;
  }

  /// Returns and records the policies for a use of a table, or null if its rows are not restricted.
  public @Nullable List<Policy> decide(StatementContext context, Use use) {
    if (reader == null && use.through() == 0) {
      return null;
    }
    Entry table = context.schema().entry(use.relation());
    Entry view = use.through() == 0 ? null : context.schema().entry(use.through());
    List<Policy> policies = policies(new RowSecurity(context.rights()), table, view);
    if (policies != null && !context.settings().get(SettingTable.ROW_SECURITY)) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "query would be affected by row-level security policy for table "
              + Names.quote(table.name()));
    }
    decisions.add(new Decision(use, table, view, policies));
    return policies;
  }

  private @Nullable List<Policy> policies(RowSecurity security, Entry table, @Nullable Entry view) {
    return security.policies(security.role(reader, view), table);
  }

  /// Returns whether the plan restricts the rows of a use.
  public boolean restricts(Use use) {
    return decisions.stream().anyMatch(each -> each.use.equals(use) && each.policies != null);
  }

  /// Returns false if the plan applies policies, and the session has asked for an error instead.
  public boolean areEnabled(StatementContext context) {
    return context.settings().get(SettingTable.ROW_SECURITY)
        || decisions.stream().allMatch(each -> each.policies == null);
  }

  /// Returns whether a new plan would apply the same policies.
  public boolean isCurrent(StatementContext context) {
    if (decisions.isEmpty()) {
      return true;
    }
    RowSecurity security = new RowSecurity(context.rights());
    for (Decision each : decisions) {
      if (!Objects.equals(each.policies, policies(security, each.table, each.view))) {
        return false;
      }
    }
    return true;
  }
}

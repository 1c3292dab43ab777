package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.NodeTree;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.Policy;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.StoredQuery;
import org.jspecify.annotations.Nullable;

/// The rows of `pg_policy`.
final class PolicyRows {
  private PolicyRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.perEntry("pg_policy", PolicyRows::add);
  }

  private static void add(Rows rows, Entry entry) {
    if (entry.definition() instanceof Policy policy) {
      rows.add(
          "oid polname polrelid polcmd polpermissive polroles polqual polwithcheck",
          Oids.of(entry),
          policy.name(),
          Oids.of(policy.table()),
          switch (policy.action()) {
            case ALL -> "*";
            case SELECT -> "r";
            case INSERT -> "a";
            case UPDATE -> "w";
            case DELETE -> "d";
          },
          policy.permissive(),
          policy.roles().stream().map(Role::oid).toList(),
          tree(NodeTree.Kind.USING, entry, policy.using()),
          tree(NodeTree.Kind.WITH_CHECK, entry, policy.check()));
    }
  }

  private static @Nullable String tree(
      NodeTree.Kind kind, Entry policy, @Nullable StoredQuery condition) {
    return condition == null ? null : new NodeTree(kind, Oids.of(policy), 0).text(condition.sql());
  }
}

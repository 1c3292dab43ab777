package dev.varve.sql.plan.distribute;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Write;
import dev.varve.sql.txn.LockMode;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Finds the table locks for a command's work on data shards. `LOCK TABLE` and schema changes wait
/// on the coordinator, so it needs those locks as well.
public final class ShardLocks {
  private record Change(int table, boolean deletes) {}

  private final Schema schema;
  private final Map<Integer, LockMode> modes = new LinkedHashMap<>();
  private final Set<Change> followed = new HashSet<>();

  private ShardLocks(Schema schema) {
    this.schema = schema;
  }

  /// Returns a mode for the id of each distributed or reference table whose rows the command locks
  /// or changes, or that its referential actions may change. Parents come first.
  public static Map<Integer, LockMode> of(Command command, List<Write> writes, Schema schema) {
    ShardLocks locks = new ShardLocks(schema);
    boolean changes = !(command.change() instanceof Command.Lock && command.nested().isEmpty());
    for (Write write : writes) {
      Table table = schema.findTable(write.relation());
      if (table != null && table.distribution() != null) {
        locks.modes.put(table.id(), changes ? LockMode.ROW_EXCLUSIVE : LockMode.ROW_SHARE);
        if (changes && write.privilege() != Privilege.INSERT) {
          locks.follow(table, write.privilege() == Privilege.DELETE);
        }
      }
    }
    return locks.modes;
  }

  private void follow(Table parent, boolean deletes) {
    if (parent.distribution() == null || !followed.add(new Change(parent.id(), deletes))) {
      return;
    }
    for (Schema.Reference reference : schema.referencesTo(parent)) {
      ForeignKey key = reference.key();
      ForeignKey.Action action = deletes ? key.onDelete() : key.onUpdate();
      // A key of one column is a distribution value, which never changes, or that of a reference
      // table, whose writer locks the children itself.
      if (action.changesRows() && (deletes || key.columns().size() > 1)) {
        if (Distribution.of(reference.child()) != null) {
          modes.put(reference.child().id(), LockMode.ROW_EXCLUSIVE);
        }
        follow(reference.child(), deletes && action == ForeignKey.Action.CASCADE);
      }
    }
  }
}

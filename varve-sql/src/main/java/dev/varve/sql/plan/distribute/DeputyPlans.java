package dev.varve.sql.plan.distribute;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.txn.LockMode;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Finds the plans that a deputy can run: outside its gathers, such a plan needs only the catalog
/// and the session's settings. Whether it stays on one slot shows when it runs.
public final class DeputyPlans {
  /// The functions of the session whose results are the same on every node.
  private static final Set<String> PORTABLE =
      Set.of("current_setting", "current_user", "session_user");

  private final FunctionRegistry functions;

  private DeputyPlans(FunctionRegistry functions) {
    this.functions = functions;
  }

  /// Returns the mode in which a distributed command uses each table, or throws if it needs the
  /// leader.
  public static Map<Integer, LockMode> tables(Command command, Binder binder, Schema schema) {
    Map<Integer, LockMode> modes = new TreeMap<>();
    LockMode reading = binder.hasLockingClause() ? LockMode.ROW_SHARE : LockMode.ACCESS_SHARE;
    binder.uses().forEach(use -> modes.put(use.relation(), reading));
    binder.writes().forEach(write -> modes.put(write.relation(), reading));
    modes.putAll(ShardLocks.of(command, binder.writes(), schema));
    modes.keySet().removeIf(id -> schema.findTable(id) == null);
    boolean suits = !binder.callsRoutines() && new DeputyPlans(binder.functions()).suits(command);
    for (Map.Entry<Integer, LockMode> each : modes.entrySet()) {
      Table table = schema.table(each.getKey());
      if (Distribution.of(table) == null) {
        suits &=
            Distribution.isReference(table)
                && each.setValue(LockMode.ACCESS_SHARE) != LockMode.ROW_EXCLUSIVE;
      }
    }
    if (!suits || modes.isEmpty()) {
      throw ShardRole.needsLeader();
    }
    return modes;
  }

  private boolean suits(Command command) {
    boolean runsOnShard = command.source() instanceof Rel.Gather gather && gather.change() != null;
    return suits(command.source())
        && (runsOnShard || command.expressions().stream().allMatch(this::suits))
        && command.nested().stream().allMatch(each -> suits(each.command()));
  }

  private boolean suits(Rel rel) {
    return !(rel instanceof Rel.Scan || rel instanceof Rel.FileScan || rel instanceof Rel.CopyScan)
        && Rels.expressions(rel).stream().allMatch(this::suits)
        && Rels.inputs(rel).stream().allMatch(this::suits);
  }

  private boolean suits(Scalar value) {
    boolean own =
        value instanceof Subquery query
            ? suits(query.logical())
            : Shipping.runsOnShard(value, functions)
                || (value instanceof Scalar.Call call && PORTABLE.contains(call.name()));
    return own && value.args().stream().allMatch(this::suits);
  }
}

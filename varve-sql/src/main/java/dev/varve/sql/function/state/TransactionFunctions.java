package dev.varve.sql.function.state;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.SessionAccess;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.txn.TransactionIds;
import dev.varve.sql.type.SnapshotType;
import java.util.List;

/// The functions on transaction ids and snapshots, under their present and their older names.
final class TransactionFunctions {
  private TransactionFunctions() {}

  static void addTo(Builtins f) {
    f.add(
        "txid_current pg_current_xact_id() bigint",
        a -> session(a).transactionId(),
        STABLE,
        ScalarFunction.Trait.TRANSACTIONAL);
    f.add(
        "txid_current_if_assigned pg_current_xact_id_if_assigned() bigint",
        a -> session(a).activity().transactionId() == 0 ? null : session(a).transactionId(),
        STABLE);
    f.add(
        "txid_status pg_xact_status(bigint) text",
        a -> session(a).transactionIds().status(a.integer(0)),
        VOLATILE);
    f.add("age(xid) integer", TransactionFunctions::age, STABLE);
    for (String prefix : List.of("pg", "txid")) {
      String type = prefix + "_snapshot";
      f.add(prefix + "_current_snapshot() " + type, a -> current(a).toString(), STABLE);
      f.add(type + "_xmin(" + type + ") bigint", a -> SnapshotType.Value.of(a.text(0)).min());
      f.add(type + "_xmax(" + type + ") bigint", a -> SnapshotType.Value.of(a.text(0)).max());
      f.add(
          type + "_xip(" + type + ") bigint",
          TableFunction.values(a -> SnapshotType.Value.of(a.text(0)).running().iterator()));
      f.add(
          prefix + "_visible_in_snapshot(bigint, " + type + ") bool",
          a -> SnapshotType.Value.of(a.text(1)).sees(a.integer(0)));
    }
  }

  private static SessionAccess session(Arguments a) {
    return a.context().session();
  }

  private static long age(Arguments a) {
    long own = session(a).activity().transactionId();
    long now = own != 0 ? own : session(a).transactionIds().state().next();
    return a.integer(0) <= TransactionIds.FROZEN ? Integer.MAX_VALUE : (int) (now - a.integer(0));
  }

  /// As in PostgreSQL, the statement's own transaction counts for the lower bound, but is not
  /// listed.
  private static SnapshotType.Value current(Arguments a) {
    TransactionIds.State ids = session(a).snapshot();
    long own = session(a).activity().transactionId();
    return new SnapshotType.Value(
        ids.running().min().orElse(ids.next()),
        ids.next(),
        ids.running().distinct().filter(id -> id != own).boxed().toList());
  }
}

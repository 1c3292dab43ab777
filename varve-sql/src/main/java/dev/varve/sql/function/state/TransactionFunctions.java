package dev.varve.sql.function.state;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.SessionAccess;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.txn.TransactionIds;
import dev.varve.sql.type.FullXid;
import dev.varve.sql.type.SnapshotType;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The functions on transaction ids and snapshots, under their present and their older names.
final class TransactionFunctions {
  private TransactionFunctions() {}

  static void addTo(Builtins f) {

    // Applications also keep these ids in columns of the type bigint.
    f.add("txid_status pg_xact_status(bigint) text", TransactionFunctions::status, VOLATILE);
    f.add("pg_xact_status(xid8) text", TransactionFunctions::status, VOLATILE);
    f.add("pg_visible_in_snapshot(bigint, pg_snapshot) bool", TransactionFunctions::isVisible);
    f.add("age(xid) integer", TransactionFunctions::age, STABLE);
    for (String prefix : List.of("pg", "txid")) {
      String type = prefix + "_snapshot";
      boolean old = prefix.equals("txid");
      String xid = old ? "bigint" : "xid8";
      String own = old ? "txid_current" : "pg_current_xact_id";
      LongFunction<Object> value = old ? Long::valueOf : FullXid::new;
      f.add(
          own + "() " + xid,
          a -> value.apply(session(a).transactionId()),
          STABLE,
          ScalarFunction.Trait.TRANSACTIONAL);
      f.add(
          own + "_if_assigned() " + xid,
          a ->
              session(a).activity().transactionId() == 0
                  ? null
                  : value.apply(session(a).transactionId()),
          STABLE);

      f.add(prefix + "_current_snapshot() " + type, a -> current(a).toString(), STABLE);
      f.add(
          type + "_xmin(" + type + ") " + xid,
          a -> value.apply(SnapshotType.Value.of(a.text(0)).min()));
      f.add(
          type + "_xmax(" + type + ") " + xid,
          a -> value.apply(SnapshotType.Value.of(a.text(0)).max()));
      f.add(
          type + "_xip(" + type + ") " + xid,
          TableFunction.values(a ->
              SnapshotType.Value.of(a.text(0)).running().stream().map(value::apply).iterator()));
      f.add(
          prefix + "_visible_in_snapshot(" + xid + ", " + type + ") bool",
          TransactionFunctions::isVisible);
    }
  }

  private static SessionAccess session(Arguments a) {
    return a.context().session();
  }

  private static @Nullable String status(Arguments a) {
    return session(a).transactionIds().status(id(a));
  }

  private static boolean isVisible(Arguments a) {
    return SnapshotType.Value.of(a.text(1)).sees(id(a));
  }

  private static long id(Arguments a) {
    return a.get(0) instanceof FullXid full ? full.saturated() : a.integer(0);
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

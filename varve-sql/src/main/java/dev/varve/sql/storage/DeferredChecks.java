package dev.varve.sql.storage;

import dev.varve.sql.catalog.Deferral;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Partitions;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Strict;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One transaction's deferrable constraints that were violated when last seen, and its `SET
/// CONSTRAINTS`. Each record carries a statement number, so a savepoint can undo it.
public final class DeferredChecks implements Participant {
  private static final class Pending {
    final int statement;
    final Table table;
    final Table other;
    final String name;
    final Deferral deferral;
    final Consumer<StatementContext> check;

    /// The statement in which the check passed, or 0.
    int passed;

    Pending(
        int statement,
        Table table,
        Table other,
        String name,
        Deferral deferral,
        Consumer<StatementContext> check) {
      this.statement = statement;
      this.table = table;
      this.other = other;
      this.name = name;
      this.deferral = deferral;
      this.check = check;
    }
  }

  /// A `SET CONSTRAINTS`. The name is null for `ALL`.
  private record Mode(int statement, int tableId, @Nullable String name, boolean deferred) {}

  private static final int RECENT = 256;

  private final SqlTransaction transaction;
  private List<Pending> pending = Lazy.list();
  private List<Mode> modes = Lazy.list();

  /// The checks before this position have passed or are deferred.
  private int examined;

  private int lastPassed;

  /// Whether several statements count as one, so that no check is due when one of them ends.
  boolean suspended;

  DeferredChecks(SqlTransaction transaction) {
    this.transaction = transaction;
  }

  /// Suspends the checks at the end of each statement, or resumes them with the running one.
  public void suspend(boolean value) {
    suspended = value;
  }

  public boolean isSuspended() {
    return suspended;
  }

  /// Notes a check of a constraint of `table` that also reads `other`. The check throws if the
  /// latest state violates the constraint.
  public void add(
      StatementContext context,
      Table table,
      Table other,
      String name,
      Deferral deferral,
      Consumer<StatementContext> check) {
    pending =
        Lazy.add(pending, new Pending(context.statement, table, other, name, deferral, check));
  }

  /// Notes that PostgreSQL would defer a check that has passed here, which keeps a strict session
  /// from altering the table.
  public void addSatisfied(StatementContext context, Table table, ForeignKey key) {
    if (pending.reversed().stream()
        .limit(RECENT)
        .noneMatch(
            each -> each.passed == 0 && each.table == table && each.name.equals(key.name()))) {
      add(context, table, table, key.name(), key.deferral(), _ -> {});
    }
  }

  /// Counts the waiting checks that are known to hold as passed.
  public void pass(StatementContext context, Predicate<Consumer<StatementContext>> holds) {
    for (Pending each : pending) {
      if (each.passed == 0 && holds.test(each.check)) {
        each.passed = context.statement;
      }
    }
    lastPassed = Math.max(lastPassed, context.statement);
  }

  int count() {
    return pending.size();
  }

  public boolean hasUnchecked() {
    return !pending.isEmpty() && pending.reversed().stream().anyMatch(check -> check.passed == 0);
  }

  /// Returns the modes for the transaction's branches on data shards.
  public byte[] encodeModes() {
    if (modes.isEmpty() && !suspended) {
      return ShardMessage.EMPTY;
    }
    MessageWriter out = new MessageWriter().flag(suspended);
    modes.forEach(mode -> out.number(mode.tableId).text(mode.name).flag(mode.deferred));
    return out.toBytes();
  }

  /// Takes over the coordinator's modes. No rollback in the branch undoes them.
  public void adoptModes(byte[] encoded) {
    MessageReader in = new MessageReader(encoded);
    suspended = in.hasMore() && in.flag();
    modes = Lazy.list();
    while (in.hasMore()) {
      modes = Lazy.add(modes, new Mode(0, in.integer(), in.optionalText(), in.flag()));
    }
    examined = 0;
  }

  private boolean isDeferred(Pending check) {
    return isDeferred(check.table, check.name, check.deferral);
  }

  public boolean isDeferred(Table table, String name, Deferral deferral) {
    if (deferral == Deferral.NOT_DEFERRABLE) {
      return false;
    }
    for (Mode mode : modes.reversed()) {
      if (mode.name() == null || (mode.tableId() == table.id() && mode.name().equals(name))) {
        return mode.deferred();
      }
    }
    return deferral == Deferral.DEFERRED;
  }

  private void run(StatementContext context, Pending check) {
    if (check.passed == 0) {
      context.checkCancelled();
      // A trigger may run `SET CONSTRAINTS` itself. If it fails, the statement is undone.
      check.passed = context.statement;
      lastPassed = Math.max(lastPassed, context.statement);
      check.check.accept(context);
    }
  }

  /// Runs the checks that are due when a statement ends.
  @Override
  public void settle(StatementContext context, boolean staysOpen) {
    if (context.isNested()) {
      // The enclosing statements have not ended, so their checks are not due.
      for (int i = context.firstCheck; !suspended && i < pending.size(); i++) {
        if (!isDeferred(pending.get(i))) {
          run(context, pending.get(i));
        }
      }
      return;
    }
    for (; !suspended && examined < pending.size(); examined++) {
      if (!isDeferred(pending.get(examined))) {
        run(context, pending.get(examined));
      }
    }
  }

  @Override
  public void prepare() {
    if (!pending.isEmpty() && pending.stream().anyMatch(check -> check.passed == 0)) {
      transaction.run(
          0,
          context -> {
            for (int i = 0; i < pending.size(); i++) {
              run(context, pending.get(i));
            }
            return true;
          });
    }
  }

  /// A check cannot outlive the definitions of its tables, so it must pass before they change.
  public void settleBeforeAltering(StatementContext context, Table table) {
    for (int i = 0; i < pending.size(); i++) {
      Pending check = pending.get(i);
      if (check.passed == 0 && check.table.id() == table.id()) {
        Strict.reject(
            SqlState.OBJECT_IN_USE,
            "cannot ALTER TABLE "
                + Names.quote(table.name())
                + " because it has pending trigger events");
      }
      try {
        if (check.table.id() == table.id() || check.other.id() == table.id()) {

          run(context, check);
        }
      } catch (SqlException e) {
        if (e.constraint() == null) {
          throw e;
        }
        throw new SqlException(
                SqlState.OBJECT_IN_USE,
                "cannot alter "
                    + Names.quote(table.name())
                    + " while deferred constraint "
                    + Names.quote(check.name)
                    + " is violated",
                e)
            .withHint("Repair the rows first.");
      }
    }
  }

  /// Runs `SET CONSTRAINTS` for the constraints with these names, or for all if there are none.
  public void set(StatementContext context, List<Name> names, boolean deferred) {
    if (names.isEmpty()) {
      modes = Lazy.add(modes, new Mode(context.statement, 0, null, deferred));
    }
    for (Name name : names) {
      for (Table table : tablesWith(context.schema(), name, deferred)) {
        set(context, table, name.text(), deferred);
      }
    }
    transaction.charge(64L * (1 + names.size()));
    examined = 0;
    context.firstCheck = 0;
  }

  /// Also reaches the copies of a constraint in partitions, which can have other names.
  private void set(StatementContext context, Table table, String name, boolean deferred) {
    modes = Lazy.add(modes, new Mode(context.statement, table.id(), name, deferred));
    Partitions partitions = context.schema().catalog().partitions();
    for (Table each : partitions.of(table)) {
      Stream.concat(
              table.indexes().stream()
                  .filter(index -> index.name().equals(name))
                  .flatMap(index -> Stream.ofNullable(partitions.member(each, index.id())))
                  .map(Index::name),
              table.foreignKeys().stream()
                  .filter(key -> key.name().equals(name))
                  .flatMap(key -> Stream.ofNullable(Partitions.member(each, table, key)))
                  .map(ForeignKey::name))
          .forEach(own -> set(context, each, own, deferred));
    }
  }

  /// Returns the tables that have a constraint of this name, in the first schema that has any.
  private static List<Table> tablesWith(Schema schema, Name name, boolean mustBeDeferrable) {
    if (name.schema() != null) {
      var _ = schema.namespace(name.schema(), name.position());
    }
    List<Namespace> path = schema.candidates(name);
    List<Table> found = new ArrayList<>();
    for (int i = 0; i < path.size() && found.isEmpty(); i++) {
      for (int id : schema.catalog().dependents(path.get(i).id()).keySet()) {
        Table table = schema.findTable(id);
        Deferral deferral = table == null ? null : deferralOf(schema, table, name.text());
        if (deferral == Deferral.NOT_DEFERRABLE && mustBeDeferrable) {
          throw new SqlException(
                  SqlState.WRONG_OBJECT_TYPE,
                  "constraint " + Names.quote(name.text()) + " is not deferrable")
              .at(name.position());
        }
        if (table != null && deferral != null) {
          found.add(table);
        }
      }
    }
    if (found.isEmpty()) {
      throw new SqlException(
              SqlState.UNDEFINED_OBJECT,
              "constraint " + Names.quote(name.text()) + " does not exist")
          .at(name.position());
    }
    return found;
  }

  private static @Nullable Deferral deferralOf(Schema schema, Table table, String name) {
    return Stream.of(
            schema.catalog().triggers(table.id()).stream()
                .filter(t -> t.name().equals(name))
                .flatMap(t -> Stream.ofNullable(t.constraint())),
            table.indexes().stream()
                .filter(i -> i.isConstraint() && i.name().equals(name))
                .map(Index::deferral),
            table.foreignKeys().stream()
                .filter(k -> k.name().equals(name))
                .map(ForeignKey::deferral),
            table.checks().stream()
                .filter(c -> c.name().equals(name))
                .map(_ -> Deferral.NOT_DEFERRABLE))
        .flatMap(each -> each)
        .findFirst()
        .orElse(null);
  }

  @Override
  public void rollBack(long[] mark, int statement, boolean releasesLocks) {
    while (!pending.isEmpty() && pending.getLast().statement > statement) {
      pending.removeLast();
    }
    examined = Math.min(examined, pending.size());
    while (!modes.isEmpty() && modes.getLast().statement() > statement) {
      modes.removeLast();
      examined = pending.size();
    }
    if (lastPassed > statement) {
      pending.forEach(check -> check.passed = check.passed > statement ? 0 : check.passed);
      lastPassed = statement;
    }
  }
}

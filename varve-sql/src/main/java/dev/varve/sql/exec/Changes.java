package dev.varve.sql.exec;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.exec.operator.Correlation;
import dev.varve.sql.exec.operator.OperatorBuilder;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.StatementWrites;
import dev.varve.sql.storage.remote.RowConflict;
import dev.varve.sql.storage.write.Assignment;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.storage.write.Triggers;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Compiles the per-row work of `INSERT`, `UPDATE`, `DELETE` and `MERGE`.
///
/// The expressions read the source row as outer columns. A stored row replaces the target's columns
/// there, which is how `RETURNING` and `ON CONFLICT` see it.
final class Changes {
  private final Environment environment;
  private final OperatorBuilder builder;
  private final Command command;
  private final Version before;
  private final Version after;
  private final RowChecks checks;

  /// The target, if `RETURNING` reads its `ctid`.
  private Rel.@Nullable Scan keyReturned;

  Changes(Environment environment, OperatorBuilder builder, Command command) {
    this.environment = environment;
    this.builder = builder;
    this.command = command;
    before = new Version(command.versions().before());
    after = new Version(command.versions().after());
    checks = new RowChecks(builder, command.checks());
  }

  /// Completes the change of a row whose stored values are in the target's columns.
  private boolean complete(boolean changed) {
    if (keyReturned != null) {
      keyOf(keyReturned).value = writer(keyReturned).lastKey();
    }
    if (changed) {
      checks.require(Command.Stage.STORED);
    }
    after.take(changed);
    return changed;
  }

  /// The columns of `old` or `new`.
  private final class Version {
    private final Evaluator[] stored = builder.constants(command.versions().stored());
    private final Environment.Slot[] copies;

    Version(List<Var> columns) {
      copies = environment.slots(columns);
    }

    /// Takes the values of the target's row if it exists in this version.
    void take(boolean exists) {
      for (int i = 0; i < copies.length; i++) {
        copies[i].value = exists ? stored[i].value() : null;
      }
    }
  }

  /// Returns an action that applies the change to the current row and says whether the row counts.
  BooleanSupplier compile(Command.Change change) {
    return switch (change) {
      case Command.Insert c -> insert(c, c.values());
      case Command.Update c -> {
        Predicate<byte[]> update = update(c.target(), c.row());
        Environment.Slot key = keyOf(c.target());
        yield () -> {
          checks.require(Command.Stage.BEFORE_UPDATE);
          return update.test((byte[]) requireNonNull(key.value));
        };
      }
      case Command.Delete c -> {
        Environment.Slot key = keyOf(c.target());
        yield () -> {
          checks.require(Command.Stage.BEFORE_DELETE);
          before.take(true);
          after.take(false);
          return writer(c.target()).delete((byte[]) requireNonNull(key.value));
        };
      }
      case Command.Merge c -> merge(c);
      case Command.Instead c -> instead(c);
      case Command.Lock _ -> () -> true;
    };
  }

  private BooleanSupplier instead(Command.Instead change) {
    Evaluator[] oldValues = builder.constants(change.old());
    Evaluator[] newValues = builder.constants(change.row());
    Correlation result = new Correlation(environment, change.result(), change.result());
    return () -> {
      StatementContext context = environment.statement();
      Object[] old =
          change.event() == RoutineCommand.Event.INSERT ? null : Evaluator.values(oldValues);
      @Nullable Object[] row = Evaluator.values(newValues);
      Arrays.setAll(row, i -> Casts.assign(row[i], change.result().get(i).type(), context));
      boolean deletes = change.event() == RoutineCommand.Event.DELETE;
      Triggers triggers = Triggers.of(context, change.view().id());
      boolean counts =
          triggers == null
              || triggers.fire(
                  RoutineCommand.Timing.INSTEAD_OF, change.event(), old, deletes ? null : row);
      result.bind(old != null ? old : row);
      before.take(old != null);
      result.bind(deletes ? requireNonNull(old) : row);
      after.take(!deletes);
      return counts;
    };
  }

  private Environment.Slot keyOf(Rel.Scan target) {
    return environment.slot(target.columns().getLast());
  }

  private TableWriter writer(Rel.Scan target) {
    return TableWriter.of(environment.statement(), target.table());
  }

  private Correlation returning(Rel.Scan target) {
    Set<Var> read = Scalars.columns(command.afterChange());
    keyReturned = read.contains(target.columns().getLast()) ? target : null;
    return new Correlation(environment, read, withoutKey(target));
  }

  private static List<Var> withoutKey(Rel.Scan target) {
    return target.columns().subList(0, target.columns().size() - 1);
  }

  private Predicate<byte[]> update(Rel.Scan target, List<Scalar> newRow) {
    Evaluator[] values = builder.constants(newRow);
    Correlation stored = returning(target);
    Runnable[] sources = rowSources(newRow);
    Set<Var> returned = Scalars.columns(command.afterChange());
    BitSet assigned = new BitSet();
    BitSet read = new BitSet();
    for (int i = 0; i < newRow.size(); i++) {
      assigned.set(i, !newRow.get(i).equals(KeptColumns.KEPT));
      read.set(i, returned.contains(target.columns().get(i)));
    }
    Assignment assignment =
        new Assignment(assigned, read, checks.guard(Command.Stage.UPDATE, stored));
    return key -> {
      for (Runnable source : sources) {
        source.run();
      }
      before.take(true);
      @Nullable Object[] row = Evaluator.values(values);
      boolean changed = writer(target).assign(key, row, assignment);
      if (changed) {
        stored.bind(row);
      }
      return complete(changed);
    };
  }

  /// Compiles the queries of `SET (a, b) = (query)` that a row reads.
  private Runnable[] rowSources(List<Scalar> newRow) {
    List<Runnable> actions = new ArrayList<>();
    for (Command.RowSource source : command.rowSources()) {
      if (!Collections.disjoint(Scalars.columns(newRow), source.columns())) {
        Evaluator query = builder.constants(List.of(source.query()))[0];
        Correlation columns = new Correlation(environment, source.columns(), source.columns());
        actions.add(() ->
            columns.bind(
                query.value() instanceof Object[] row ? row : new Object[source.columns().size()]));
      }
    }
    return actions.toArray(Runnable[]::new);
  }

  private record Clause(
      Statement.Match match, Evaluator condition, String name, @Nullable BooleanSupplier action) {}

  private BooleanSupplier merge(Command.Merge merge) {
    List<Clause> clauses = merge.clauses().stream().map(this::clause).toList();
    Environment.Slot key = keyOf(merge.target());
    Environment.Slot source = environment.slot(merge.hasSource());
    Environment.Slot actionName = environment.slot(merge.action());
    return () -> {
      if (key.value == null && source.value == null) {
        return false; // A target row without a source has been deleted.
      }
      Statement.Match match =
          key.value == null
              ? Statement.Match.SOURCE_ONLY
              : source.value == null ? Statement.Match.TARGET_ONLY : Statement.Match.BOTH;
      for (Clause clause : clauses) {
        if (clause.match == match && clause.condition.value() instanceof Boolean holds && holds) {
          actionName.value = clause.name;
          return clause.action != null
              && (clause.name.equals("INSERT")
                  ? clause.action.getAsBoolean()
                  : once(clause.action.getAsBoolean(), merge.target()));
        }
      }
      return false;
    };
  }

  private boolean once(boolean changed, Rel.Scan target) {
    if (!changed && !writer(target).wasSkipped() && !environment.statement().isStale()) {
      throw new SqlException(
          SqlState.CARDINALITY_VIOLATION,
          "MERGE cannot change a row twice; make sure that at most one source row matches each"
              + " target row");
    }
    return changed;
  }

  private Clause clause(Command.When when) {
    Evaluator condition = builder.constants(List.of(when.condition()))[0];
    return switch (when.change()) {
      case null -> new Clause(when.match(), condition, "", null);
      case Command.Insert c ->
          new Clause(when.match(), condition, "INSERT", insert(c, when.values()));
      case Command.Change c ->
          new Clause(
              when.match(),
              condition,
              c instanceof Command.Update ? "UPDATE" : "DELETE",
              compile(c));
    };
  }

  /// Compiles an insert of the given values.
  private BooleanSupplier insert(Command.Insert insert, List<? extends Scalar> given) {
    Rel.Scan target = insert.target();
    List<Scalar> all =
        new ArrayList<>(
            Collections.nCopies(
                target.table().columns().size(),
                new Scalar.Constant(TableWriter.DEFAULT, SqlType.NULL)));
    for (int i = 0; i < given.size(); i++) {
      all.set(insert.ordinals().get(i), given.get(i));
    }
    Evaluator[] values = builder.constants(all);
    if (insert.upsert() != null) {
      return upsert(target, insert.upsert(), values);
    }
    Correlation stored = returning(target);
    Consumer<@Nullable Object[]> guard = checks.guard(Command.Stage.INSERT, stored);
    return () -> {
      @Nullable Object[] row = Evaluator.values(values);
      TableWriter writer = writer(target);
      if (!writer.admits(row)) {
        return false;
      }
      writer.insert(row, guard);
      stored.bind(row);
      before.take(false);
      return complete(true);
    };
  }

  private BooleanSupplier upsert(Rel.Scan target, Command.Upsert upsert, Evaluator[] values) {
    Set<Var> read = Scalars.columns(command.expressions());
    Correlation stored = new Correlation(environment, read, withoutKey(target));
    Environment.Slot key = keyOf(target);
    Correlation excluded = new Correlation(environment, read, upsert.excluded());
    Evaluator condition = builder.constants(List.of(upsert.condition()))[0];
    Predicate<byte[]> update = update(target, upsert.row());
    boolean assignsKey = assignsKey(target, upsert.row());
    Consumer<@Nullable Object[]> guard = checks.guard(Command.Stage.INSERT, stored);
    return () -> {
      @Nullable Object[] row = Evaluator.values(values);
      if (!writer(target).admits(row)) {
        return false;
      }
      if (upsert.row().isEmpty()) {
        boolean inserted = writer(target).insertUnlessPresent(row, upsert.arbiters(), guard);
        stored.bind(row);
        before.take(false);
        return complete(inserted);
      }
      RowConflict conflict = writer(target).insertOrConflict(row, upsert.arbiters(), guard);
      stored.bind(conflict == null ? row : conflict.row());
      if (conflict == null) {
        before.take(false);
        return complete(true);
      }
      if (conflict.writtenByThisStatement()) {
        throw new SqlException(
            SqlState.CARDINALITY_VIOLATION,
            "ON CONFLICT DO UPDATE cannot change a row twice; remove duplicate keys from the"
                + " inserted rows");
      }
      excluded.bind(row);
      key.value = conflict.key();
      checks.require(Command.Stage.BEFORE_UPDATE);
      StatementContext context = environment.statement();
      context.writes().onChange = StatementWrites.OnChange.ACCEPT;
      try {
        if (assignsKey) {
          writer(target).lockKeys(conflict);
        }
        return condition.value() instanceof Boolean holds && holds && update.test(conflict.key());
      } finally {
        context.writes().onChange = StatementWrites.OnChange.RESTART;
      }
    };
  }

  /// Returns whether a new row assigns a column to which a foreign key could refer.
  private static boolean assignsKey(Rel.Scan target, List<Scalar> row) {
    for (Index index : row.isEmpty() ? List.<Index>of() : target.table().indexes()) {
      for (int position : index.isKey() ? index.columns() : List.<Integer>of()) {
        Var column = target.columns().get(position);
        Scalar value = row.get(position);
        // A shard's copy of a plan has no marks.
        if (column.isAssigned() || !(value.equals(column) || value.equals(KeptColumns.KEPT))) {
          return true;
        }
      }
    }
    return false;
  }
}

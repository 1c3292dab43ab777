package dev.varve.sql.plan.compose;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.ScalarFunction.Trait;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.LazyRows;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// Puts a row's defaults among its other values if one of those has a side effect or observes one.
/// `INSERT INTO t (label) VALUES (currval('t_id_seq'))` then sees the number of its own row. The
/// table writer would otherwise supply the defaults after all values.
public final class EagerDefaults {
  /// Stands for a column's default among the values of a row.
  public static final Scalar DEFAULT = new Scalar.Constant(TableWriter.DEFAULT, SqlType.NULL);

  private final Table table;
  private final List<Integer> all;

  private EagerDefaults(Table table) {
    this.table = table;
    all = IntStream.range(0, table.columns().size()).boxed().toList();
  }

  /// Returns the command with its defaults in place.
  public static Command in(Command command, Table table) {
    Command.Change change = command.change();
    Rel source = command.source();
    if (change instanceof Command.Insert insert
        && source instanceof Rel.Rows rows
        && rows.columns().equals(insert.values())
        && Effect.of(rows) == Effect.CHANGES) {
      // Several rows are evaluated as listed, before the columns that they leave out.
      EagerDefaults defaults = new EagerDefaults(table);
      boolean single = rows.rows().size() == 1;
      Rel.Rows listed =
          single
              ? defaults.single(insert.ordinals(), rows.rows().getFirst())
              : defaults.several(insert.ordinals(), rows);
      source = listed;
      change =
          new Command.Insert(
              insert.target(),
              single ? defaults.all : insert.ordinals(),
              listed.columns(),
              insert.upsert());
    } else if (Effect.of(command.expressions()) != Effect.CHANGES) {
      return command;
    } else if (change instanceof Command.Update update) {
      change = new EagerDefaults(table).update(update);
    } else if (change instanceof Command.Merge merge) {
      List<Command.When> clauses =
          merge.clauses().stream().map(new EagerDefaults(table)::clause).toList();
      change = new Command.Merge(merge.target(), merge.hasSource(), merge.action(), clauses);
    }
    return new Command(
        source,
        change,
        command.outputs(),
        command.columns(),
        command.versions(),
        command.rowSources(),
        command.checks(),
        command.nested());
  }

  private Rel.Rows single(List<Integer> ordinals, List<Scalar> values) {
    return new Rel.Rows(
        table.columns().stream().map(column -> new Var(column.name(), SqlType.NULL)).toList(),
        List.of(wholeRow(ordinals, values)));
  }

  private Rel.Rows several(List<Integer> ordinals, Rel.Rows rows) {
    int count = rows.rows().size();
    IntFunction<List<Scalar>> row = index -> withDefaults(ordinals, rows.rows().get(index));
    return new Rel.Rows(
        rows.columns(),
        rows.rows() instanceof LazyRows
            ? new LazyRows(count, row, Rels.expressions(rows))
            : IntStream.range(0, count).mapToObj(row).toList());
  }

  private Command.Update update(Command.Update update) {
    return new Command.Update(update.target(), withDefaults(all, update.row()));
  }

  private Command.When clause(Command.When clause) {
    return switch (clause.change()) {
      case Command.Insert insert ->
          new Command.When(
              clause.match(),
              clause.condition(),
              new Command.Insert(insert.target(), all, List.of(), null),
              wholeRow(insert.ordinals(), clause.values()));
      case Command.Update update ->
          new Command.When(clause.match(), clause.condition(), update(update), clause.values());
      case null, default -> clause;
    };
  }

  private List<Scalar> wholeRow(List<Integer> ordinals, List<Scalar> values) {
    List<Scalar> row = new ArrayList<>(Collections.nCopies(all.size(), DEFAULT));
    for (int i = 0; i < values.size(); i++) {
      row.set(ordinals.get(i), values.get(i));
    }
    return withDefaults(all, row);
  }

  private List<Scalar> withDefaults(List<Integer> ordinals, List<Scalar> values) {
    return IntStream.range(0, values.size())
        .mapToObj(i -> values.get(i).equals(DEFAULT) ? defaultOf(ordinals.get(i)) : values.get(i))
        .toList();
  }

  private Scalar defaultOf(int ordinal) {
    Column column = table.columns().get(ordinal);
    if (column.defaultSql() == null && column.sequenceId() == 0 && !column.autoIncrement()) {
      return DEFAULT;
    }
    BoundFunction supply =
        BoundFunction.of(
            column.type(),
            List.of(),
            a -> TableWriter.of((StatementContext) a.context(), table).defaultOf(ordinal),
            Trait.VOLATILE,
            Trait.SESSION);
    return new Scalar.Call("default of " + column.name(), supply, List.of());
  }
}

package dev.varve.sql.exec;

import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableWriter;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An insert whose values are parameters and constants, so that it needs no evaluators.
///
/// @param template the constant or default of each column
/// @param sources the parameter of each column, or -1
record ParameterInsert(TableWriter writer, @Nullable Object[] template, int[] sources)
    implements Prepared.RowInserter {
  /// Returns null if the command does more, or its rows could notice each other.
  static @Nullable ParameterInsert of(Command command, StatementContext context) {
    if (!(command.change() instanceof Command.Insert insert
        && insert.upsert() == null
        && command.source() instanceof Rel.Rows rows
        && rows.rows().size() == 1
        && rows.columns().equals(insert.values())
        && command.nested().isEmpty()
        && command.afterChange().isEmpty())) {
      return null;
    }
    @Nullable Object[] template = new Object[insert.target().table().columns().size()];
    int[] sources = new int[template.length];
    Arrays.fill(template, TableWriter.DEFAULT);
    Arrays.fill(sources, -1);
    List<Scalar> values = rows.rows().getFirst();
    for (int i = 0; i < values.size(); i++) {
      int column = insert.ordinals().get(i);
      switch (values.get(i)) {
        case Scalar.Parameter parameter -> sources[column] = parameter.index();
        case Scalar.Constant constant -> template[column] = constant.value();
        default -> {
          return null;
        }
      }
    }
    TableWriter writer = context.writer(insert.target().table());
    return writer.insertsIndependently() ? new ParameterInsert(writer, template, sources) : null;
  }

  @Override
  public void insert(@Nullable Object[] parameters) {
    @Nullable Object[] row = new Object[template.length];
    for (int i = 0; i < row.length; i++) {
      row[i] = sources[i] < 0 ? template[i] : parameters[sources[i]];
    }
    writer.insert(row);
  }
}

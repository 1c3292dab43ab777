package dev.varve.sql.exec.operator;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Command;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Completes the rows of an `INSERT … ON CONFLICT`, and has each shard insert its own in batches.
public final class Scatter extends Operator {
  private static final long BATCH_BYTES = 1 << 20;

  private final Environment environment;
  private final Command.Insert insert;
  private final Operator source;
  private final Gather shards;
  private boolean exhausted;

  /// Creates the operator, which returns what the shards return.
  public Scatter(Environment environment, Command.Insert insert, Operator source, Gather shards) {
    super(shards.types);
    this.environment = environment;
    this.insert = insert;
    this.source = source;
    this.shards = shards;
  }

  @Override
  public void open(long expectedRows) {
    exhausted = false;
    source.open(ALL_ROWS);
  }

  @Override
  public @Nullable Batch next() {
    Batch returned = shards.next();
    while (returned == null && !exhausted) {
      NavigableMap<Integer, List<@Nullable Object[]>> rows = route();
      shards.openWith(rows, exhausted);
      returned = shards.next();
    }
    return returned;
  }

  private NavigableMap<Integer, List<@Nullable Object[]>> route() {
    Table table = insert.target().table();
    TableWriter writer = TableWriter.of(environment.statement(), table);
    NavigableMap<Integer, List<@Nullable Object[]>> rows = new TreeMap<>();
    for (long bytes = 0; bytes < BATCH_BYTES && !exhausted; ) {
      Batch batch = source.next();
      exhausted = batch == null;
      for (int i = 0; batch != null && i < batch.size; i++) {
        @Nullable Object[] row = new Object[table.columns().size()];
        Arrays.fill(row, TableWriter.DEFAULT);
        for (int column = 0; column < insert.ordinals().size(); column++) {
          row[insert.ordinals().get(column)] = batch.columns[column].get(i);
        }
        rows.computeIfAbsent(writer.route(row), _ -> new ArrayList<>()).add(row);
        bytes += 16L * row.length + Values.sizeOfAll(row);
      }
    }
    return rows;
  }

  @Override
  public void close() {
    source.close();
    shards.close();
  }
}

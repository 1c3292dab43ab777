package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Compiler;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.TableCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads functions side by side, as their rows are needed.
final class FunctionScan extends Operator {
  private final Environment environment;
  private final List<TableCall> calls;
  private final boolean numbered;

  /// The arguments of each table function, or the whole call of a scalar one.
  private final List<Evaluator[]> operands = new ArrayList<>();

  private final Iterator<?>[] running;
  private final Batch out;
  private long rowNumber;
  private int wanted;

  FunctionScan(Environment environment, Rel.Functions functions, Compiler compiler) {
    super(functions.columns().stream().map(Var::type).toList());
    this.environment = environment;
    calls = functions.calls();
    numbered = functions.ordinality() != null;
    for (TableCall call : calls) {
      operands.add(
          compiler.compileAll(
              TableCall.functionOf(call.call()) == null
                  ? List.of(call.call())
                  : call.call().args()));
    }
    running = new Iterator<?>[calls.size()];
    out = new Batch(types);
    close();
  }

  @Override
  public void open(long expectedRows) {
    rowNumber = 0;
    wanted = firstBatch(expectedRows);
    for (int i = 0; i < running.length; i++) {
      running[i] = start(calls.get(i), Evaluator.values(operands.get(i)));
    }
  }

  private Iterator<?> start(TableCall call, @Nullable Object[] values) {
    if (TableCall.functionOf(call.call()) == null) {
      return Arrays.asList(values).iterator();
    }
    environment.functions().chargeScratch(2 * Values.sizeOfAll(values));
    return ((Scalar.Call) call.call()).function().call(environment.functions(), values)
            instanceof TableFunction.Invocation invocation
        ? invocation.open(call.fields())
        : Collections.emptyIterator();
  }

  @Override
  public @Nullable Batch next() {
    out.clear().reserve(wanted);
    for (long bytes = 0; out.size < wanted && bytes < Batch.TARGET_BYTES && addRow(); out.size++) {
      bytes += out.bytes(out.size, out.size + 1);
    }
    wanted = out.size < wanted ? wanted : nextBatch(wanted);
    return environment.produced(out);
  }

  private boolean addRow() {
    boolean any = false;
    int column = 0;
    for (int i = 0; i < running.length; i++) {
      boolean more = running[i].hasNext();
      any |= more;
      Object result = more ? running[i].next() : null;
      int width = calls.get(i).fields().size();
      if (width == 0) {
        ColumnVector whole = out.columns[column++];
        whole.set(
            out.size,
            result instanceof Object[] row
                ? new RowValue((RowType) whole.type.definition(), row)
                : result);
      }
      Object fields = result instanceof RowValue row ? row.fields() : result;
      for (int field = 0; field < width; field++) {
        out.columns[column++].set(out.size, fields == null ? null : ((Object[]) fields)[field]);
      }
    }
    if (numbered) {
      out.columns[column].set(out.size, ++rowNumber);
    }
    return any;
  }

  @Override
  public void close() {
    Arrays.fill(running, Collections.emptyIterator());
  }
}

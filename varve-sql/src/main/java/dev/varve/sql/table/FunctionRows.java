package dev.varve.sql.table;

import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.TableFunction;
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

/// Functions that run side by side until the last one ends. The columns are those of all calls,
/// followed by the row number. The operands are the calls' arguments.
public record FunctionRows(List<Call> calls) implements RowSource {
  /// One call.
  ///
  /// @param function a table function, or null if the only operand is the only result
  /// @param fields the columns into which each result expands; without any it stays whole
  public record Call(@Nullable BoundFunction function, List<TableFunction.Field> fields) {}

  @Override
  public Rows open(Request request) {
    request.statement().chargeScratch(2 * Values.sizeOfAll(request.operands()));
    List<Iterator<?>> running = new ArrayList<>(calls.size());
    int at = 0;
    int width = 1;
    for (Call call : calls) {
      int end = at + (call.function == null ? 1 : call.function.parameterTypes().size());
      running.add(
          start(call, Arrays.copyOfRange(request.operands(), at, end), request.statement()));
      at = end;
      width += Math.max(1, call.fields.size());
    }
    return new Reader(running, request.columns(), width);
  }

  private static Iterator<?> start(
      Call call, @Nullable Object[] arguments, FunctionContext context) {
    if (call.function == null) {
      return Arrays.asList(arguments).iterator();
    }
    return call.function.call(context, arguments) instanceof TableFunction.Invocation invocation
        ? invocation.open(call.fields)
        : Collections.emptyIterator();
  }

  private final class Reader implements Rows {
    private final List<Iterator<?>> running;
    private final int[] columns;
    private final @Nullable Object[] row;
    private final @Nullable Object[] wanted;
    private long number;

    Reader(List<Iterator<?>> running, int[] columns, int width) {
      this.running = running;
      this.columns = columns;
      row = new Object[width];
      wanted = new Object[columns.length];
    }

    @Override
    public int read(ColumnVector[] into, int max) {
      int count = 0;
      for (long bytes = 0; count < max && bytes < TARGET_BYTES && advance(); count++) {
        for (int i = 0; i < columns.length; i++) {
          Object value = columns[i] == row.length - 1 ? (Object) number : row[columns[i]];
          wanted[i] =
              value instanceof Object[] fields
                  ? new RowValue((RowType) into[i].type.definition(), fields)
                  : value;
        }
        bytes += CursorRows.store(wanted, into, count);
      }
      return count;
    }

    private boolean advance() {
      boolean any = false;
      for (int i = 0, at = 0; i < running.size(); i++) {
        boolean more = running.get(i).hasNext();
        any |= more;
        Object result = more ? running.get(i).next() : null;
        int width = calls.get(i).fields.size();
        if (width == 0) {
          row[at++] = result;
        }
        Object fields = result instanceof RowValue value ? value.fields() : result;
        for (int field = 0; field < width; field++) {
          row[at++] = fields == null ? null : ((Object[]) fields)[field];
        }
      }
      number++;
      return any;
    }
  }
}

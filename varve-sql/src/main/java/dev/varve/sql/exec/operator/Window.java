package dev.varve.sql.exec.operator;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.PagedRows;
import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Appends the functions of one window to an input that is sorted by its partition and order.
final class Window extends Operator.Pipe {
  private final Workspace workspace;
  private final Rel.WindowSpec spec;
  private final List<SetCall> calls;
  private final List<Var> layout;
  private final Evaluator[] offsets;
  private final Batch out;
  private final List<WindowFunction> functions = new ArrayList<>();
  private @Nullable WindowFrame frame;

  /// The position of the cutoff's rank in the output, or -1, and the last rank that is wanted.
  private final int rank;

  private final Evaluator last;
  private long lastRank;
  private boolean ended;
  private int batchRows;

  Window(
      Workspace workspace,
      Operator input,
      List<Var> layout,
      Rel.Window window,
      Evaluator[] offsets,
      Evaluator last) {
    super(
        input,
        Rels.concat(
            input.types, window.calls().stream().map(call -> call.result().type()).toList()));
    this.workspace = workspace;
    this.layout = layout;
    this.offsets = offsets;
    spec = window.spec();
    calls = window.calls();
    out = new Batch(types);
    this.last = last;
    rank =
        window.cutoff() == null
            ? -1
            : layout.size() + Rels.results(calls).indexOf(window.cutoff().rank());
  }

  @Override
  public void open(long expectedRows) {
    lastRank = last.value() instanceof Long bound ? bound : ALL_ROWS;
    long expected = Math.min(expectedRows, Math.max(1, lastRank));
    ended = false;
    batchRows = expected == ALL_ROWS ? Batch.MAX_ROWS : firstBatch(expected);
    super.open(expected);
    WindowRows rows =
        new WindowRows(
            workspace,
            input,
            RowOrder.of(spec.partition().stream().map(SortKey::ascending).toList(), layout),
            RowOrder.of(spec.order(), layout));
    frame =
        new WindowFrame(
            rows,
            spec,
            spec.order().isEmpty() ? -1 : layout.indexOf(spec.order().getFirst().column()),
            Evaluator.values(offsets),
            workspace.functions());
    for (SetCall call : calls) {
      functions.add(
          new WindowFunction(
              call, call.args().stream().mapToInt(layout::indexOf).toArray(), frame, workspace));
    }
  }

  @Override
  public @Nullable Batch next() {
    workspace.checkCancelled();
    WindowFrame position = requireNonNull(frame);
    PagedRows pages = position.rows.pages();
    out.clear();
    for (long bytes = 0;
        !ended && out.size < batchRows && bytes < Batch.TARGET_BYTES && position.advance();
        out.size++) {
      out.reserve(1);
      PagedRows.Page page = pages.page(position.current);
      for (int c = 0; c < layout.size(); c++) {
        Vectors.copyValue(
            page.rows().columns[c], page.index(position.current), out.columns[c], out.size);
      }
      for (int i = 0; i < functions.size(); i++) {
        out.columns[layout.size() + i].set(out.size, functions.get(i).value());
      }
      bytes += out.bytes(out.size, out.size + 1);
      ended = rank >= 0 && out.columns[rank].longs[out.size] > lastRank;
    }
    batchRows = nextBatch(batchRows);
    if (out.size == 0) {
      return null;
    }
    pages.discardBefore(
        functions.stream()
            .mapToLong(WindowFunction::oldestNeeded)
            .reduce(position.current, Math::min));
    return out;
  }

  @Override
  public void close() {
    super.close();
    functions.forEach(WindowFunction::close);
    functions.clear();
    if (frame != null) {
      frame.rows.pages().close();
    }
    frame = null;
  }
}

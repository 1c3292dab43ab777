package dev.varve.sql.exec.batch;

import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Rows that are written once and read any number of times, in memory while they fit.
public final class Spool {
  private final Workspace workspace;
  private final Workspace.Account memory;
  private final List<SqlType> types;
  private Batch rows;
  private long size;
  private long bytes;
  private @Nullable BlockFile file;
  private BlockFile.@Nullable Run run;

  public Spool(Workspace workspace, List<SqlType> types) {
    this.workspace = workspace;
    this.types = types;
    memory = workspace.account();
    rows = new Batch(types);
  }

  /// Appends one row.
  public void add(Batch batch, int row) {
    size++;
    if (run != null) {
      run.add(batch, row);
      return;
    }
    rows.appendRow(batch, row);
    grown(batch.bytes(row, row + 1));
  }

  private void add(Batch batch) {
    if (run != null) {
      for (int row = 0; row < batch.size; row++) {
        add(batch, row);
      }
    } else {
      size += batch.size;
      rows.append(batch, 0, batch.size);
      grown(batch.bytes(0, batch.size));
    }
  }

  private void grown(long more) {
    bytes += more;
    if (!memory.resize(bytes)) {
      file = new BlockFile(workspace, types);
      run = file.newRun().addAll(rows.read());
      rows = new Batch(types);
      memory.release();
    }
  }

  /// Appends the rest of a stream.
  public Spool addAll(Source source) {
    for (Batch batch = source.next(); batch != null; batch = source.next()) {
      add(batch);
    }
    return this;
  }

  public boolean isEmpty() {
    return bytes == 0;
  }

  /// Reads from the start.
  public Source read() {
    return run == null ? rows.read() : run.read();
  }

  /// Returns some columns in pieces for several threads, or none if the rows are few or on disk.
  public List<Supplier<Source>> pieces(int[] columns) {
    List<Supplier<Source>> pieces = new ArrayList<>();
    Batch view = rows.view(columns);
    int step = workspace.pieceRows(view.size);
    for (int at = 0; step > 0 && at < view.size; at += step) {
      int from = at;
      pieces.add(() -> view.read(from, from + step));
    }
    return pieces;
  }

  /// Reads some columns from the start, and appends the next batch of `more` whenever it reaches
  /// the end. Several such readers can take turns.
  public Source readExtending(Source more, int[] columns) {
    Batch out = new Batch(Arrays.stream(columns).mapToObj(types::get).toList());
    return new Source() {
      private long at;
      private int block;
      private long blockStart;

      @Override
      public @Nullable Batch next() {
        Batch added = at < size ? null : more.next();
        if (added != null) {
          add(added);
        }
        if (at == size) {
          return null;
        }
        Batch part = run == null ? rows : run.block(block);
        while (run != null && at >= blockStart + part.size) {
          blockStart += part.size;
          part = run.block(++block);
        }
        int first = (int) (at - blockStart);
        int count = Math.min(Batch.MAX_ROWS, part.size - first);
        at += count;
        return out.clear().append(part.view(columns), first, count);
      }
    };
  }

  /// Releases the memory and the file.
  public void close() {
    memory.release();
    if (file != null) {
      file.close();
    }
  }
}

package dev.varve.sql.table;

import dev.varve.kv.VarveException;
import dev.varve.sql.function.FileDirectory;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The rows of some files, one file after another. The column after the layout's is the file's
/// name. The operands are the values of the conditions.
public record FileRows(
    List<FileDirectory.Found> files, FileFormat.Layout layout, List<Condition> conditions)
    implements RowSource {
  /// A hint whose values are the next `count` operands.
  public record Condition(int column, FileFormat.Test test, int count) {}

  /// Throws unless the statement runs with an administrator's rights. A view does not lend them.
  public static void requireAllowed(boolean administrator) {
    if (!administrator) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied: only an administrator may read files");
    }
  }

  /// Returns a reader's failure as that of a statement.
  public static SqlException failure(String file, Exception cause) {
    if (cause instanceof SqlException e) {
      return e.within("file " + Values.describe(file));
    }
    return new SqlException(
        cause instanceof IOException ? SqlState.IO_ERROR : SqlState.BAD_COPY_FILE_FORMAT,
        "cannot read " + Values.describe(file) + ": " + cause.getMessage(),
        cause);
  }

  @Override
  public Rows open(Request request) {
    requireAllowed(request.statement().caller().isAdministrator());
    List<FileFormat.Hint> hints = new ArrayList<>();
    int at = 0;
    for (Condition condition : conditions) {
      List<Object> values =
          Arrays.stream(request.operands(), at, at + condition.count)
              .filter(Objects::nonNull)
              .toList();
      hints.add(new FileFormat.Hint(condition.column, condition.test, values));
      at += condition.count;
    }
    return new Scan(request, hints);
  }

  private final class Scan implements Rows {
    private final Request request;
    private final int[] stored;

    /// For each wanted column, its position in `stored`, or -1 for the file's name.
    private final int[] positions;

    private final List<FileFormat.Hint> hints = new ArrayList<>();
    private final Iterator<FileDirectory.Found> rest;
    private final @Nullable Object[] wanted;
    private FileFormat.@Nullable Reader reader;
    private String name = "";

    Scan(Request request, List<FileFormat.Hint> all) {
      this.request = request;
      int width = layout.columns().size();
      stored =
          Arrays.stream(request.columns()).filter(c -> c < width).distinct().sorted().toArray();
      positions =
          Arrays.stream(request.columns())
              .map(c -> c < width ? Arrays.binarySearch(stored, c) : -1)
              .toArray();
      wanted = new Object[positions.length];
      all.stream().filter(hint -> hint.column() < width).forEach(hints::add);
      rest =
          files.stream()
              .filter(
                  file ->
                      all.stream()
                          .allMatch(
                              h ->
                                  h.column() < width || h.mayHoldBetween(file.name(), file.name())))
              .iterator();
    }

    @Override
    public int read(ColumnVector[] into, int max) {
      int count = 0;
      for (long bytes = 0; count < max && bytes < TARGET_BYTES && advance(); count++) {
        bytes += CursorRows.store(wanted, into, count);
      }
      return count;
    }

    private boolean advance() {
      try {
        while (reader != null || rest.hasNext()) {
          if (reader == null) {
            request.statement().checkCancelled();
            FileDirectory.Found file = rest.next();
            name = file.name();
            reader = layout.open(file, stored, hints);
          }
          @Nullable Object[] row = reader.next();
          if (row != null) {
            for (int i = 0; i < wanted.length; i++) {
              wanted[i] = positions[i] < 0 ? name : row[positions[i]];
            }
            return true;
          }
          close();
        }
        return false;
      } catch (IOException | VarveException | SqlException e) {
        throw failure(name, e);
      }
    }

    @Override
    public void close() {
      FileFormat.Reader open = reader;
      reader = null;
      try {
        if (open != null) {
          open.close();
        }
      } catch (IOException e) {
        throw failure(name, e);
      }
    }
  }
}

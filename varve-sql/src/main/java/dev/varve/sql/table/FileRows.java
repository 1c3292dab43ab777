package dev.varve.sql.table;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.VarveException;
import dev.varve.sql.function.FileDirectory;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.statistics.KeyPieces;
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
import java.util.stream.IntStream;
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
    List<FileFormat.Hint> hints = hints(request);
    return new Scan(request.statement(), request.columns(), hints, wanted(hints), -1);
  }

  @Override
  public @Nullable Pieces split(Request request) {
    if (!KeyPieces.isLarge(request.statement(), (long) layout.estimatedRows(), 1)) {
      return null;
    }
    List<FileFormat.Hint> hints = hints(request);
    List<Part> parts = new ArrayList<>();
    for (FileDirectory.Found file : wanted(hints)) {
      request.statement().checkCancelled();
      int count = countParts(file);
      if (count == 0) {
        return null;
      }
      IntStream.range(0, count)
          .filter(i -> count == 1 || mayMatch(file, i, hints))
          .forEach(i -> parts.add(new Part(file, count == 1 ? -1 : i)));
    }
    return new Pieces() {
      @Override
      public int count() {
        return parts.size();
      }

      @Override
      public Rows open(int piece, StatementContext worker) {
        Part part = parts.get(piece);
        return new Scan(worker, request.columns(), hints, List.of(part.file), part.number);
      }
    };
  }

  /// A part of a file, or all of it if the number is -1.
  private record Part(FileDirectory.Found file, int number) {}

  private boolean mayMatch(FileDirectory.Found file, int part, List<FileFormat.Hint> hints) {
    try {
      return layout.mayMatch(
          file,
          part,
          hints.stream().filter(hint -> hint.column() < layout.columns().size()).toList());
    } catch (IOException | VarveException | SqlException _) {
      return true;
    }
  }

  private int countParts(FileDirectory.Found file) {
    try {
      return layout.parts(file);
    } catch (IOException | VarveException | SqlException _) {
      return 1; // The scan reports this when it reaches the file.
    }
  }

  /// Returns the files whose names can pass the hints.
  private List<FileDirectory.Found> wanted(List<FileFormat.Hint> hints) {
    int width = layout.columns().size();
    return files.stream()
        .filter(file ->
            hints.stream()
                .allMatch(h -> h.column() < width || h.mayHoldBetween(file.name(), file.name())))
        .toList();
  }

  private List<FileFormat.Hint> hints(Request request) {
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
    return hints;
  }

  private final class Scan implements Rows {
    private final StatementContext statement;
    private final int part;
    private final int[] stored;

    /// For each wanted column, its position in `stored`, or -1 for the file's name.
    private final int[] positions;

    private final List<FileFormat.Hint> hints = new ArrayList<>();
    private final Iterator<FileDirectory.Found> rest;
    private final @Nullable Object[] wanted;
    private FileFormat.@Nullable Reader reader;
    private String name = "";

    /// The columns of `stored` that the consumer asks for later, and whether the reader leaves them
    /// out.
    private boolean[] late = {};

    private boolean defers;
    private ColumnVector[] last = {};

    Scan(
        StatementContext statement,
        int[] columns,
        List<FileFormat.Hint> all,
        List<FileDirectory.Found> chosen,
        int part) {
      this.statement = statement;
      this.part = part;
      int width = layout.columns().size();
      stored = Arrays.stream(columns).filter(c -> c < width).distinct().sorted().toArray();
      positions =
          Arrays.stream(columns)
              .map(c -> c < width ? Arrays.binarySearch(stored, c) : -1)
              .toArray();
      wanted = new Object[positions.length];
      all.stream().filter(hint -> hint.column() < width).forEach(hints::add);
      rest = chosen.iterator();
    }

    @Override
    public boolean defer(boolean[] marks) {
      late = new boolean[stored.length];
      for (int i = 0; i < marks.length; i++) {
        if (positions[i] >= 0) {
          late[positions[i]] = marks[i];
        }
      }
      return true;
    }

    @Override
    public void fill(int column, int[] rows, int count, ColumnVector into) {
      try {
        into.take(
            defers && late[positions[column]]
                ? requireNonNull(reader).deferred(positions[column], rows, count)
                : last[column],
            rows,
            count);
      } catch (IOException | VarveException | SqlException e) {
        throw failure(name, e);
      }
    }

    @Override
    public int read(ColumnVector[] into, int max) {
      last = into;
      try {
        while (reader != null || rest.hasNext()) {
          if (reader == null) {
            statement.checkCancelled();
            FileDirectory.Found file = rest.next();
            name = file.name();
            reader =
                part < 0
                    ? layout.in(statement.zone()).open(file, stored, hints)
                    : layout.in(statement.zone()).openPart(file, part, stored, hints);
            defers = late.length > 0 && isByVectors() && reader.defer(late);
          }
          int count = readVectors(reader, into, max);
          count = count < 0 ? readRows(reader, into, max) : count;
          if (count > 0) {
            return count;
          }
          close();
        }
        return 0;
      } catch (IOException | VarveException | SqlException e) {
        throw failure(name, e);
      }
    }

    private boolean isByVectors() {
      return positions.length == stored.length;
    }

    private int readVectors(FileFormat.Reader file, ColumnVector[] into, int max)
        throws IOException {
      if (!isByVectors()) {
        return -1;
      }
      ColumnVector[] sorted = new ColumnVector[stored.length];
      for (int i = 0; i < positions.length; i++) {
        sorted[positions[i]] = into[i];
      }
      return file.read(sorted, max);
    }

    private int readRows(FileFormat.Reader file, ColumnVector[] into, int max) throws IOException {
      int count = 0;
      for (long bytes = 0; count < max && bytes < TARGET_BYTES; count++) {
        @Nullable Object[] row = file.next();
        if (row == null) {
          close();
          break;
        }
        for (int i = 0; i < wanted.length; i++) {
          wanted[i] = positions[i] < 0 ? name : row[positions[i]];
        }
        bytes += CursorRows.store(wanted, into, count);
      }
      return count;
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

package dev.varve.sql.table;

import dev.varve.sql.function.FileDirectory;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.Zone;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads files of one format as a table. [java.util.ServiceLoader] finds the implementations.
public interface FileFormat {
  /// Returns the word after `read_` in the function's name.
  String name();

  /// Takes the format's options, and finds the columns of some files.
  ///
  /// @param unionByName whether the columns are those of all files, and are null where a file lacks
  ///   them; otherwise every file must have those of the first
  /// @param cancellation throws if the statement must end
  Layout describe(
      List<FileDirectory.Found> files,
      FileOptions options,
      boolean unionByName,
      Runnable cancellation)
      throws IOException;

  /// The columns of some files, and how to read them.
  interface Layout {
    /// Returns the columns.
    List<TableFunction.Field> columns();

    /// Returns the layout that reads times without an offset in a zone.
    default Layout in(Zone zone) {
      return this;
    }

    /// Estimates the number of rows in all files.
    double estimatedRows();

    /// Opens a file for the columns at some positions. Rows that fail a hint may be left out.
    Reader open(FileDirectory.Found file, int[] columns, List<Hint> hints) throws IOException;

    /// Returns into how many consecutive parts a file can be divided among threads, or 0 if reading
    /// it takes so much memory that no other should be open.
    default int parts(FileDirectory.Found file) throws IOException {
      return 1;
    }

    /// Returns false if no row of a part can pass the hints.
    default boolean mayMatch(FileDirectory.Found file, int part, List<Hint> hints)
        throws IOException {
      return true;
    }

    /// Like [#open], for one of several [#parts]. Threads may call it at the same time.
    default Reader openPart(FileDirectory.Found file, int part, int[] columns, List<Hint> hints)
        throws IOException {
      return open(file, columns, hints);
    }
  }

  /// The rows of one file.
  interface Reader extends Closeable {
    /// Returns the wanted columns of the next row, or null at the end. The array may be reused.
    @Nullable Object @Nullable [] next() throws IOException;

    /// Fills a cleared vector for each wanted column with up to `max` rows, and returns their
    /// number. Returns 0 at the end, or always -1 if the rows must be read with [#next].
    default int read(ColumnVector[] into, int max) throws IOException {
      return -1;
    }

    /// Like [RowSource.Rows#defer], for the vectors of [#read].
    default boolean defer(boolean[] late) {
      return false;
    }

    /// Returns a deferred column of the last batch, in which at least some ascending rows are
    /// valid.
    default ColumnVector deferred(int column, int[] rows, int count) throws IOException {
      throw new IllegalStateException("no column was deferred");
    }
  }

  /// The conditions that a hint can express.
  enum Test {
    IS_NULL,
    EQUALS_ANY,
    AT_LEAST,
    AT_MOST
  }

  /// A condition that all wanted rows satisfy. No value is null.
  record Hint(int column, Test test, List<Object> values) {
    /// Returns whether some value from `min` to `max` can pass. A null end is unknown.
    public boolean mayHoldBetween(@Nullable Object min, @Nullable Object max) {
      return values.stream()
          .anyMatch(value ->
              (min == null || test == Test.AT_LEAST || Values.compare(min, value) <= 0)
                  && (max == null || test == Test.AT_MOST || Values.compare(max, value) >= 0));
    }
  }

  /// Returns the error for a file that lacks a column of the first.
  static SqlException missing(String column) {
    return new SqlException(
            SqlState.UNDEFINED_COLUMN,
            "column " + Names.quote(column) + " of the first file is missing")
        .withHint("With union_by_name = true it is null instead.");
  }
}

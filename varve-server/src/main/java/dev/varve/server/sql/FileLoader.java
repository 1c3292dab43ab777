package dev.varve.server.sql;

import dev.varve.kv.Store;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and writes file formats for the server. The command line provides it as a service.
///
/// @threads safe
public interface FileLoader {
  /// Where rows go.
  ///
  /// @param session runs statements with the user's privileges
  /// @param replicated whether the store may be changed only through the session
  record Destination(Store store, Session session, boolean replicated) {}

  /// A received file.
  ///
  /// @param name the user's name for it, which suggests its format
  /// @param options those of `varve load --table`, such as `--key=id`
  record Request(Path file, String name, List<String> options) {}

  /// A column and its SQL type.
  record Column(String name, String type) {}

  /// The preview of one table of a load.
  ///
  /// @param exists whether the table exists already
  /// @param rows the first rows as text
  record Preview(
      String format,
      String table,
      boolean exists,
      List<Column> columns,
      List<List<@Nullable String>> rows,
      List<String> notes) {}

  /// The outcome for one table. A load is incomplete if it stopped at a rejected row.
  record Loaded(String table, long loaded, long rejected, boolean complete) {}

  /// Follows a load, on its thread. An exception from any method stops the load.
  interface Listener {
    /// Reports what was detected, a warning or a rejected row.
    default void note(String text) {}

    /// Reports why the load stopped or is incomplete.
    default void error(String text) {
      note(text);
    }

    /// Reports progress. `total` is -1 if it is unknown.
    default void progress(String task, String unit, long done, long total) {}
  }

  /// Reads a file and changes nothing.
  List<Preview> preview(Destination destination, Request request, Listener listener)
      throws IOException;

  /// Loads a file into one table, or into those that it names.
  List<Loaded> load(Destination destination, Request request, Listener listener) throws IOException;

  /// Writes a result as Parquet and returns the number of rows. `store` provides temporary files.
  long writeParquet(Store store, SqlResult result, OutputStream out, Listener listener)
      throws IOException;

  /// Writes and flushes recorded messages as MCAP, and returns their number.
  ///
  /// @param options those of `varve export`, such as `--device=r1`
  default long writeMcap(Session session, List<String> options, OutputStream out, Listener listener)
      throws IOException {
    throw new IOException("this server cannot write MCAP");
  }
}

package dev.varve.cli.transfer;

import dev.varve.cli.load.InputFile;
import dev.varve.cli.sql.TableLoad;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.parquet.ParquetExport;
import dev.varve.server.sql.FileLoader;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.Values;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParseResult;

/// Gives a server the command line's readers. A preview is a short load into a scratch store.
public final class ServerLoader implements FileLoader {
  private static final int PREVIEW_ROWS = 20;
  private static final int PREVIEW_CHARS = 1000;

  /// A load fills a new table under a fixed temporary name, so two must not share a table.
  private static final Set<Claim> RUNNING = ConcurrentHashMap.newKeySet();

  /// `table` is empty for a file that names its own tables.
  private record Claim(Store store, String table) {}

  /// Called by the service loader.
  public ServerLoader() {}

  private static ParseResult parse(LoadChoice options, Request request) {
    ParseResult given = options.parse(request.options());
    if (given.hasMatchedOption("--max-record-size")) {
      throw new UsageException("--max-record-size cannot be set on a server, whose heap limits it");
    }
    if (given.hasMatchedOption("--max-expanded-size")) {
      throw new UsageException(
          "--max-expanded-size cannot be set on a server; unpack the file first");
    }
    options.writing.check();
    return given;
  }

  @Override
  public List<Loaded> load(Destination destination, Request request, Listener listener)
      throws IOException {
    LoadChoice options = new LoadChoice();
    ParseResult given = parse(options, request);
    TableLoad.Settings settings = options.table.settings(given, Long.MAX_VALUE);
    try (InputFile input =
        InputFile.open(request.file(), request.name(), options.input(), listener)) {
      FileLoad load = new FileLoad(input, options, given, listener);
      Claim claim =
          new Claim(
              destination.store(),
              input.format().hasTables() && settings.table() == null
                  ? ""
                  : destination.session().schema().typedName(settings.tableFor(input)).text());
      claim(claim);
      try {
        return load.run(destination, settings);
      } finally {
        RUNNING.remove(claim);
      }
    }
  }

  private static synchronized void claim(Claim wanted) {
    for (Claim other : RUNNING) {
      if (other.store() == wanted.store()
          && (other.equals(wanted) || other.table().isEmpty() || wanted.table().isEmpty())) {
        throw new UsageException("another load may write the same table; try again when it ends");
      }
    }
    RUNNING.add(wanted);
  }

  @Override
  public List<Preview> preview(Destination destination, Request request, Listener listener)
      throws IOException {
    LoadChoice options = new LoadChoice();
    ParseResult given = parse(options, request);
    TableLoad.Settings settings = options.table.settings(given, PREVIEW_ROWS);
    Notes notes = new Notes(listener, new ArrayList<>());
    try (InputFile input = InputFile.open(request.file(), request.name(), options.input(), notes);
        ScratchStore scratch = ScratchStore.open(16);
        Database database = Database.on(scratch.store());
        Session session = database.session()) {
      if (!input.format().hasTables() || settings.table() != null) {
        imitate(destination.session(), settings.tableFor(input), session);
      }
      List<Preview> previews = new ArrayList<>();
      FileLoad load = new FileLoad(input, options, given, notes);
      for (Loaded loaded : load.run(new Destination(scratch.store(), session, true), settings)) {
        Name name = session.schema().typedName(loaded.table());
        boolean exists = destination.session().schema().findRelation(name) != null;
        Preview preview =
            new Preview(
                input.format().text(),
                loaded.table(),
                exists,
                new ArrayList<>(),
                new ArrayList<>(),
                List.copyOf(notes.texts()));
        if (session.schema().findTable(name) != null) {
          fill(preview, session, name);
        }
        previews.add(preview);
      }
      return previews;
    }
  }

  /// Creates the target's schema, and the columns of the target if it exists.
  private static void imitate(Session real, String target, Session scratch) {
    Name name = real.schema().typedName(target);
    if (name.schema() != null) {
      scratch.execute("CREATE SCHEMA IF NOT EXISTS " + Parser.quote(name.schema())).close();
    }
    Table table = real.schema().findTable(name);
    if (table == null) {
      return;
    }
    scratch.execute("CREATE TABLE " + name.sql() + " ()").close();
    for (dev.varve.sql.catalog.Column column : table.columns()) {
      String add = "ALTER TABLE " + name.sql() + " ADD COLUMN " + Parser.quote(column.name());
      try {
        scratch.execute(add + " " + column.type()).close();
      } catch (SqlException _) {
        // The scratch store has none of the user's own types.
        scratch.execute(add + " text").close();
      }
    }
  }

  private static void fill(Preview preview, Session session, Name table) {
    try (SqlResult result =
        session.execute("SELECT * FROM " + table.sql() + " LIMIT " + PREVIEW_ROWS)) {
      result
          .columns()
          .forEach(c -> preview.columns().add(new Column(c.name(), c.type().toString())));
      for (Object[] row = result.next(); row != null; row = result.next()) {
        List<@Nullable String> cells = new ArrayList<>();
        for (int i = 0; i < row.length; i++) {
          cells.add(
              row[i] == null ? null : cut(Values.toText(row[i], result.columns().get(i).type())));
        }
        preview.rows().add(cells);
      }
    }
  }

  private static String cut(String text) {
    return text.codePointCount(0, text.length()) <= PREVIEW_CHARS
        ? text
        : text.substring(0, text.offsetByCodePoints(0, PREVIEW_CHARS)) + "…";
  }

  /// Keeps the notes that are about the file, not about the scratch store.
  private record Notes(Listener target, List<String> texts) implements Listener {
    @Override
    public void note(String text) {
      if (!text.startsWith("created table ")) {
        texts.add(text);
      }
    }

    @Override
    public void progress(String task, String unit, long done, long total) {
      target.progress(task, unit, done, total);
    }
  }

  @Override
  public long writeMcap(Session session, List<String> options, OutputStream out, Listener listener)
      throws IOException {
    return RecordingExport.write(session, options, out, listener);
  }

  @Override
  public long writeParquet(Store store, SqlResult result, OutputStream out, Listener listener)
      throws IOException {
    return ParquetExport.writeResult(
        store, out, result, rows -> listener.progress("writing", "rows", rows, -1));
  }
}

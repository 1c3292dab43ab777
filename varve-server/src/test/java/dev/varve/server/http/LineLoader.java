package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.server.sql.FileLoader;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.List;

/// Loads each line of a file as a row. The real readers are in varve-cli, which tests them through
/// the same requests.
public final class LineLoader implements FileLoader {
  private static String table(Request request) {
    String table = "lines";
    for (String option : request.options()) {
      if (!option.startsWith("--table=")) {
        throw new UsageException("unknown option " + option);
      }
      table = option.substring("--table=".length());
    }
    return table;
  }

  @Override
  public List<Preview> preview(Destination destination, Request request, Listener listener)
      throws IOException {
    List<List<String>> rows =
        Files.readAllLines(request.file()).stream().limit(2).map(List::of).toList();
    return List.of(
        new Preview(
            "text",
            table(request),
            false,
            List.of(new Column("line", "text")),
            rows,
            List.of("read " + request.name())));
  }

  @Override
  public List<Loaded> load(Destination destination, Request request, Listener listener)
      throws IOException {
    String table = table(request);
    List<String> lines = Files.readAllLines(request.file());
    destination.session().execute("CREATE TABLE IF NOT EXISTS " + table + " (line TEXT)").close();
    for (String line : lines) {
      destination.session().execute("INSERT INTO " + table + " VALUES (?)", line).close();
    }
    return List.of(new Loaded(table, lines.size(), 0, true));
  }

  @Override
  public long writeParquet(Store store, SqlResult result, OutputStream out, Listener listener) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long writeMcap(Session session, List<String> options, OutputStream out, Listener listener)
      throws IOException {
    out.write((options + "\n").repeat(20_000).getBytes(UTF_8));
    out.flush();
    return 1;
  }
}

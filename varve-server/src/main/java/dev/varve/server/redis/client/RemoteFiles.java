package dev.varve.server.redis.client;

import dev.varve.server.reply.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Sends files to a server's SQL session, and fetches files from it.
///
/// @threads one at a time
public final class RemoteFiles {
  /// Small enough for a server with a low `max-request`.
  private static final int CHUNK_BYTES = 48 << 10;

  /// Follows a transfer. After an exception from any method, the transfer is cancelled.
  public interface Listener {
    /// Receives a note, or the reason why a load stopped.
    default void message(String text, boolean isError) {}

    /// Called several times a second while the server works.
    default void waiting() {}

    /// Receives progress. `total` is -1 if it is unknown.
    default void progress(String task, String unit, long done, long total) {}
  }

  /// The outcome of a load for one table.
  public record Loaded(String table, long loaded, long rejected, boolean complete) {}

  private final RemoteSql session;
  private final Listener listener;

  /// Uses an open session.
  public RemoteFiles(RemoteSql session, Listener listener) {
    this.session = session;
    this.listener = listener;
  }

  /// Sends the file for the next [#load] or [#copy]. `size` is -1 if it is unknown.
  public void upload(String name, InputStream in, long size) throws IOException {
    long sent = 0;
    byte[] chunk;
    do {
      listener.progress("uploading", "bytes", sent, size);
      chunk = in.readNBytes(CHUNK_BYTES);
      session.send(
          sent == 0
              ? new Object[] {"SQL", "UPLOAD", chunk, name}
              : new Object[] {"SQL", "UPLOAD", chunk});
      sent += chunk.length;
    } while (chunk.length == CHUNK_BYTES);
  }

  /// Loads the upload with the options of `varve load --table`.
  public List<Loaded> load(List<String> options) throws IOException {
    List<Object> words = new ArrayList<>(List.of("SQL", "LOAD"));
    words.addAll(options);
    return Requests.items(run(OutputStream.nullOutputStream(), words.toArray())).stream()
        .map(Requests::items)
        .map(table ->
            new Loaded(
                Requests.text(table.get(0)),
                Requests.number(table.get(1)),
                Requests.number(table.get(2)),
                Requests.number(table.get(3)) == 1))
        .toList();
  }

  /// Runs a `COPY` from the upload or to `out`, and returns the number of rows.
  public long copy(String sql, OutputStream out) throws IOException {
    return Requests.number(run(out, "SQL", "COPY", sql));
  }

  /// Writes a table or a query's result as Parquet, and returns the number of rows.
  public long parquet(boolean isTable, String source, OutputStream out) throws IOException {
    return Requests.number(run(out, "SQL", "PARQUET", isTable ? "TABLE" : "QUERY", source));
  }

  /// Writes recorded messages as MCAP, with the options of `varve export`, and returns their
  /// number.
  public long mcap(List<String> options, OutputStream out) throws IOException {
    return Requests.number(
        run(out, Stream.concat(Stream.of("SQL", "MCAP"), options.stream()).toArray()));
  }

  private Reply run(OutputStream out, Object... words) throws IOException {
    session.send(words);
    while (true) {
      List<Reply> events = Requests.items(session.send("SQL", "POLL"));
      Reply result = result(events);
      try {
        for (Reply event : events) {
          deliver(Requests.items(event), out);
        }
        if (result == Reply.NULL) {
          listener.waiting();
        }
      } catch (IOException | RuntimeException e) {
        if (result == Reply.NULL) {
          abandon();
        }
        throw e;
      }
      if (result != Reply.NULL) {
        return session.checked(result);
      }
    }
  }

  private static Reply result(List<Reply> events) {
    List<Reply> last = events.isEmpty() ? List.of() : Requests.items(events.getLast());
    return !last.isEmpty() && Requests.text(last.getFirst()).equals("done")
        ? last.get(1)
        : Reply.NULL;
  }

  private void deliver(List<Reply> event, OutputStream out) throws IOException {
    String kind = Requests.text(event.getFirst());
    switch (kind) {
      case "data" -> out.write(Requests.bytes(event.get(1)));
      case "note", "error" -> listener.message(Requests.text(event.get(1)), kind.equals("error"));
      case "progress" ->
          listener.progress(
              Requests.text(event.get(1)),
              Requests.text(event.get(2)),
              Requests.number(event.get(3)),
              Requests.number(event.get(4)));
      default -> {}
    }
  }

  /// Cancels the job and waits for its end, so that the session can be used again.
  private void abandon() {
    session.cancel();
    for (boolean done = false; !done; ) {
      done = result(Requests.items(session.send("SQL", "POLL"))) != Reply.NULL;
    }
  }
}

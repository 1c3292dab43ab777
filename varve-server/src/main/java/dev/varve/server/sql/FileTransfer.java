package dev.varve.server.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.UsageException;
import dev.varve.server.reply.Reply;
import dev.varve.server.sql.FileLoader.Destination;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.wire.SqlCalls;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Moves files between a Redis connection and its SQL session.
///
/// The client uploads a file, starts a job and polls for its events, each an array that starts with
/// its kind: `note text`, `error text`, `progress task unit done total`, `data bytes`, and last
/// `done reply`. That reply is the job's result or its `SQLERR`. A job waits while its events are
/// not fetched, and consumes the upload.
///
/// @threads safe
public final class FileTransfer {
  /// Runs a `COPY` between a session and streams, and returns the number of rows.
  public interface Copier {
    long copy(SqlCalls session, String sql, InputStream in, OutputStream out, long rowBytesMax)
        throws IOException;
  }

  private static final int CHUNK_BYTES = 32 << 10;
  private static final int EVENTS_MAX = 4;
  private static final int WAIT_MILLIS = 100;

  private final SqlService service;
  private final Principal principal;
  private final ScriptSession session;
  private final BlockingQueue<Reply> events = new ArrayBlockingQueue<>(EVENTS_MAX);
  private @Nullable Upload upload;
  private volatile boolean running;
  private volatile boolean cancelled;
  private volatile boolean closed;

  FileTransfer(SqlService service, Principal principal, ScriptSession session) {
    this.service = service;
    this.principal = principal;
    this.session = session;
  }

  /// Adds to the upload, or starts a new one of this name.
  public Reply append(String name, boolean first, byte[] bytes) {
    return session.withClient(
        _ -> {
          current(name, first).append(ByteBuffer.wrap(bytes));
          return Reply.OK;
        });
  }

  private synchronized Upload current(String name, boolean first) {
    if (first) {
      try (Upload _ = take()) {
        upload = closed ? null : new Upload(service, principal, name);
      }
    }
    return require(upload);
  }

  private synchronized @Nullable Upload take() {
    Upload taken = upload;
    upload = null;
    return taken;
  }

  private static Upload require(@Nullable Upload file) {
    if (file == null) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "there is no upload; use SQL UPLOAD");
    }
    return file;
  }

  /// Starts loading the upload. The result is `table loaded rejected complete` for each table.
  public Reply load(List<String> options) {
    return start(
        (client, file) -> {
          if (client.inTransaction()) {
            throw new SqlException(
                SqlState.ACTIVE_SQL_TRANSACTION, "a load cannot run inside a transaction");
          }
          return Reply.array(
              require(file).load(client, options, new Events()).stream()
                  .map(
                      each ->
                          Reply.array(
                              text(each.table()),
                              Reply.of(each.loaded()),
                              Reply.of(each.rejected()),
                              Reply.of(each.complete())))
                  .toList());
        });
  }

  /// Starts a `COPY` from the upload or to the client. The result is the number of rows.
  public Reply copy(String sql) {
    return start(
        (client, file) -> {
          try (InputStream in = file == null ? InputStream.nullInputStream() : file.open()) {
            OutputStream out = download(client);
            long rows = service.copier.copy(client, sql, in, out, service.rowBytesMax());
            out.flush();
            return Reply.of(rows);
          }
        });
  }

  /// Starts sending a table or a query's result as Parquet. The result is the number of rows.
  public Reply parquet(boolean isTable, String source) {
    return start(
        (client, _) -> {
          FileLoader loader = Upload.loader();
          Destination tables = client.destination();
          Command query =
              client.prepare(
                  isTable
                      ? "SELECT * FROM " + tables.session().schema().typedName(source).sql()
                      : source);
          if (!(query.statement() instanceof Query)) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "Parquet needs exactly one query");
          }
          try (SqlResult result = client.execute(query, new Object[0])) {
            OutputStream out = download(client);
            long rows = loader.writeParquet(tables.store(), result, out, new Events());
            out.flush();
            return Reply.of(rows);
          }
        });
  }

  /// Starts sending recorded messages as MCAP. The result is their number.
  public Reply mcap(List<String> options) {
    return start(
        (client, _) -> {
          try {
            return Reply.of(
                Upload.loader()
                    .writeMcap(
                        client.destination().session(), options, download(client), new Events()));
          } catch (UsageException e) {
            throw new SqlException(
                SqlState.INVALID_PARAMETER_VALUE, String.valueOf(e.getMessage()), e);
          }
        });
  }

  private interface Job {
    Reply run(SqlClient client, @Nullable Upload file) throws IOException;
  }

  private synchronized Reply start(Job job) {
    if (running || !events.isEmpty()) {
      return Reply.error("ERR a transfer is running; use SQL POLL until it is done");
    }
    running = true;
    cancelled = false;
    Upload file = take();
    service.workers().execute(() -> finish(run(job, file)));
    return Reply.OK;
  }

  private Reply run(Job job, @Nullable Upload file) {
    try (file) {
      return session.withClient(
          client -> {
            try {
              client.start();
              return job.run(client, file);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    }
  }

  private void finish(Reply result) {
    running = false;
    Reply done = Reply.array(text("done"), result);
    for (boolean sent = false; !sent && !closed; ) {
      sent = offer(done);
    }
  }

  private void send(Reply... event) {
    do {
      checkCancelled();
    } while (!offer(Reply.array(event)));
  }

  private boolean offer(Reply event) {
    try {
      return events.offer(event, WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Upload.cancellation();
    }
  }

  private void checkCancelled() {
    if (cancelled || closed) {
      throw Upload.cancellation();
    }
  }

  /// Returns the job's next events. It waits briefly if there are none.
  public Reply poll() {
    List<Reply> ready = new ArrayList<>();
    try {
      Reply first = events.poll(WAIT_MILLIS, TimeUnit.MILLISECONDS);
      if (first != null) {
        ready.add(first);
        events.drainTo(ready, EVENTS_MAX - 1);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return Reply.array(ready);
  }

  private OutputStream download(SqlClient client) {
    return new BufferedOutputStream(
        new OutputStream() {
          @Override
          public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            client.confirm();
            for (int at = offset, end = offset + length; at < end; at += CHUNK_BYTES) {
              byte[] chunk = Arrays.copyOfRange(bytes, at, Math.min(end, at + CHUNK_BYTES));
              send(text("data"), Reply.bulk(chunk));
            }
          }
        },
        CHUNK_BYTES);
  }

  private static Reply text(String text) {
    return Reply.bulk(text.getBytes(UTF_8));
  }

  private final class Events implements FileLoader.Listener {
    private long reported = System.nanoTime();

    @Override
    public void note(String text) {
      send(text("note"), text(text));
    }

    @Override
    public void error(String text) {
      send(text("error"), text(text));
    }

    @Override
    public void progress(String task, String unit, long done, long total) {
      checkCancelled();
      if (System.nanoTime() - reported > TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS)) {
        reported = System.nanoTime();
        var _ =
            events.offer(
                Reply.array(
                    text("progress"), text(task), text(unit), Reply.of(done), Reply.of(total)));
      }
    }
  }

  boolean isRunning() {
    return running || !events.isEmpty();
  }

  void cancel() {
    cancelled = true;
  }

  void close() {
    closed = true;
    Upload file = take();
    if (file != null) {
      file.close();
    }
  }
}

package dev.varve.server.sql;

import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import dev.varve.server.sql.FileLoader.Destination;
import dev.varve.server.sql.FileLoader.Listener;
import dev.varve.server.sql.FileLoader.Loaded;
import dev.varve.server.sql.FileLoader.Preview;
import dev.varve.server.sql.FileLoader.Request;
import dev.varve.sql.session.Failures;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// A file that a user sends or fetches. Until it is closed, it is kept in the temporary directory,
/// readable by the server's account only, or as a [SpillPath] if the store is encrypted. Every
/// failure is a [SqlException].
///
/// @threads one at a time, except for [#cancel] and [#close]; methods block
public final class Upload implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Upload.class.getName());

  /// A file's parser works outside the memory budget, so only two run at a time in a process.
  private static final Semaphore PARSERS = new Semaphore(2, true);

  private final SqlService service;
  private final Principal principal;
  private final String name;
  private final Path file;
  private String database = Parser.DATABASE;
  private long size;
  private boolean incomplete;
  private volatile boolean cancelled;
  private volatile boolean closed;

  /// Creates an empty file. `name` suggests its format, and is never used as a path.
  public Upload(SqlService service, Principal principal, String name) {
    if (principal.role() == Principal.Role.NONE) {
      principal.audit("denied", "sql", "command");
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "user "
              + Names.quote(principal.name())
              + " may not use SQL; the ACL rule +sql allows it");
    }
    this.service = service;
    this.principal = principal;
    this.name = name;
    try {
      file = service.createUploadFile();
    } catch (IOException | StoreIoException e) {
      throw cannotStore(e);
    }
  }

  /// Selects the database of [#preview] and [#load], instead of the main one.
  public void useDatabase(String selected) {
    database = selected;
  }

  /// Returns whether a [FileLoader] is installed.
  public static boolean isAvailable() {
    return findLoader().isPresent();
  }

  private static Optional<FileLoader> findLoader() {
    return ServiceLoader.load(FileLoader.class, Upload.class.getClassLoader()).findFirst();
  }

  static FileLoader loader() {
    return findLoader()
        .orElseThrow(
            () ->
                new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "this server reads and writes no files; it needs varve-cli on its class path"));
  }

  /// Adds bytes. After a failure the file cannot be used.
  public synchronized void append(ByteBuffer bytes) {
    requireComplete();
    incomplete = true;
    int count = bytes.remaining();
    if (service.uploadedBytes.addAndGet(count) > service.uploadBytesMax) {
      service.uploadedBytes.addAndGet(-count);
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "the uploaded files exceed max-upload ("
              + service.uploadBytesMax
              + " bytes); compress the file, or raise the setting");
    }
    size += count;
    try (WritableByteChannel out =
        Channels.newChannel(Files.newOutputStream(file, StandardOpenOption.APPEND))) {
      while (bytes.hasRemaining()) {
        var _ = out.write(bytes);
      }
    } catch (IOException e) {
      throw cannotStore(e);
    }
    incomplete = false;
  }

  private static SqlException cannotStore(Exception cause) {
    return new SqlException(
        SqlState.IO_ERROR,
        "cannot keep the upload in a temporary file on the server: " + cause.getMessage(),
        cause);
  }

  private synchronized void requireComplete() {
    if (incomplete || closed) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "the upload is incomplete; send it again");
    }
  }

  InputStream open() throws IOException {
    requireComplete();
    return Files.newInputStream(file);
  }

  /// Returns the tables, types and first rows that [#load] would produce, and changes nothing.
  public List<Preview> preview(List<String> options) {
    try (SqlClient client = service.connect(principal)) {
      client.open(database);
      return run(client, options, new Listener() {}, loader()::preview);
    }
  }

  /// Loads the file with the user's privileges, and returns when the rows are durable.
  public List<Loaded> load(List<String> options, Listener listener) {
    try (SqlClient client = service.connect(principal)) {
      client.open(database);
      return load(client, options, listener);
    }
  }

  List<Loaded> load(SqlClient client, List<String> options, Listener listener) {
    try {
      List<Loaded> tables = run(client, options, listener, loader()::load);
      tables.forEach(each -> principal.audit("admin", "LOAD " + each.table(), "ok"));
      return tables;
    } catch (SqlException e) {
      if (e.state() == SqlState.INSUFFICIENT_PRIVILEGE) {
        principal.audit("denied", e.reason(), "table");
      } else {
        principal.audit("admin", "LOAD FROM " + name, "error");
      }
      throw e;
    }
  }

  /// Fills the empty file with recorded messages for the user to fetch, and returns their number.
  public long writeMcap(List<String> options, Listener listener) {
    OutputStream out =
        new OutputStream() {
          @Override
          public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            append(ByteBuffer.wrap(bytes, offset, length));
          }
        };
    try (SqlClient client = service.connect(principal)) {
      client.open(database);
      return run(
          client,
          options,
          listener,
          (from, _, events) ->
              loader().writeMcap(from.session(), options, new BufferedOutputStream(out), events));
    }
  }

  /// Returns a piece of the file, which is empty at its end.
  public byte[] read(long offset, int length) {
    try (InputStream in = open()) {
      in.skipNBytes(offset);
      return in.readNBytes(length);
    } catch (IOException e) {
      throw cannotStore(e);
    }
  }

  private interface Job<T> {
    T run(Destination destination, Request request, Listener listener) throws IOException;
  }

  private <T> T run(SqlClient client, List<String> options, Listener listener, Job<T> job) {
    requireComplete();
    cancelled = false;
    Listener guarded = new Guarded(client, listener);
    awaitParser(guarded);
    try {
      return job.run(client.destination(), new Request(file, name, options), guarded);
    } catch (IOException | UsageException e) {
      throw new SqlException(
          e instanceof IOException ? SqlState.IO_ERROR : SqlState.INVALID_PARAMETER_VALUE,
          String.valueOf(e.getMessage()).replace(file.toString(), name),
          e);
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      throw Failures.translate(e);
    } finally {
      PARSERS.release();
      client.confirmReads();
    }
  }

  private static void awaitParser(Listener listener) {
    try {
      while (!PARSERS.tryAcquire(100, TimeUnit.MILLISECONDS)) {
        listener.progress("waiting for other loads", "bytes", 0, -1);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw cancellation();
    }
  }

  static SqlException cancellation() {
    return new SqlException(SqlState.QUERY_CANCELED, "the transfer was cancelled");
  }

  /// Stops a cancelled job, and reveals nothing that a crash could undo.
  private final class Guarded implements Listener {
    private final SqlClient client;
    private final Listener target;

    Guarded(SqlClient client, Listener target) {
      this.client = client;
      this.target = target;
    }

    @Override
    public void note(String text) {
      client.confirmReads();
      target.note(text);
    }

    @Override
    public void error(String text) {
      client.confirmReads();
      target.error(text);
    }

    @Override
    public void progress(String task, String unit, long done, long total) {
      if (cancelled || closed) {
        throw cancellation();
      }
      if (client.isBroken()) {
        throw client.brokenReason();
      }
      target.progress(task, unit, done, total);
    }
  }

  /// Makes the running preview or load fail.
  public void cancel() {
    cancelled = true;
  }

  /// Cancels, and deletes the file.
  @Override
  public synchronized void close() {
    closed = true;
    service.uploadedBytes.addAndGet(-size);
    size = 0;
    try {
      if (file instanceof SpillPath spill) {
        spill.close();
      } else {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "Cannot delete " + file, e);
    }
  }
}

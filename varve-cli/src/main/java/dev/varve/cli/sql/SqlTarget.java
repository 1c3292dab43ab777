package dev.varve.cli.sql;

import dev.varve.server.pg.arrow.ArrowWriter;
import dev.varve.server.redis.client.RemoteFiles;
import dev.varve.server.redis.client.RemoteSql;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.wire.CopyStreams;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The session in which the `sql` command runs statements.
public interface SqlTarget extends AutoCloseable {
  /// Parses a statement. A syntax error aborts the transaction, like any other.
  Command parse(String sql);

  /// Runs a statement without parameters.
  SqlResult execute(Command command);

  /// Runs `COPY FROM STDIN` on `in`, or `COPY TO STDOUT` on `out`, and returns the number of rows.
  /// It reads `in` to its end, and a failure changes nothing. Pass null for `COPY TO`.
  long copy(String sql, @Nullable InputStream in, OutputStream out) throws IOException;

  /// Removes and returns the notices of the last statement.
  List<Notice> takeNotices();

  /// Cancels the running statement. Any thread may call this.
  void cancel();

  /// Returns whether a transaction is open.
  boolean inTransaction();

  /// Returns the session's time zone and styles.
  TypeContext formats();

  /// Returns the names of the functions, for completion.
  Set<String> functions();

  @Override
  void close();

  /// A session in this process.
  record Local(Database database, Session session) implements SqlTarget {
    @Override
    public Command parse(String sql) {
      try {
        return Command.parse(sql);
      } catch (SqlException e) {
        session.noteError();
        throw e;
      }
    }

    @Override
    public SqlResult execute(Command command) {
      return session.execute(command, new Object[0], new Cancellation(0), null);
    }

    @Override
    public long copy(String sql, @Nullable InputStream in, OutputStream out) throws IOException {
      return new CopyStreams(ArrowWriter.FORMAT)
          .run(
              new LocalCalls(session),
              sql,
              in == null ? InputStream.nullInputStream() : in,
              out,
              Runtime.getRuntime().maxMemory() / 16);
    }

    @Override
    public List<Notice> takeNotices() {
      return session.takeNotices();
    }

    @Override
    public void cancel() {
      session.cancel();
    }

    @Override
    public boolean inTransaction() {
      return session.inTransaction();
    }

    @Override
    public TypeContext formats() {
      return session.settings();
    }

    @Override
    public Set<String> functions() {
      return database.functions().names();
    }

    @Override
    public void close() {
      session.close();
    }
  }

  /// A session on a server.
  record Remote(RemoteSql session) implements SqlTarget {
    @Override
    public Command parse(String sql) {
      try {
        return Command.parse(sql);
      } catch (SqlException e) {
        if (session.inTransaction()) {
          session.execute(sql).close();
        }
        throw e;
      }
    }

    @Override
    public List<Notice> takeNotices() {
      return session.takeNotices();
    }

    @Override
    public SqlResult execute(Command command) {
      return session.execute(command.sql());
    }

    @Override
    public long copy(String sql, @Nullable InputStream in, OutputStream out) throws IOException {
      RemoteFiles files = new RemoteFiles(session, new RemoteFiles.Listener() {});
      if (in != null) {
        files.upload("COPY data", in, -1);
      }
      return files.copy(sql, out);
    }

    @Override
    public void cancel() {
      session.cancel();
    }

    @Override
    public boolean inTransaction() {
      return session.inTransaction();
    }

    @Override
    public TypeContext formats() {
      return session.formats();
    }

    @Override
    public Set<String> functions() {
      return new FunctionRegistry().names();
    }

    @Override
    public void close() {
      session.close();
    }
  }
}

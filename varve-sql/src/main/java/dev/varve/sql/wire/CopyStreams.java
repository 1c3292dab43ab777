package dev.varve.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.copy.CopyInput;
import dev.varve.sql.session.Command;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/// Runs `COPY` on plain streams instead of a PostgreSQL connection, for the SQL shell.
public final class CopyStreams {
  static final int HEADER_BYTES = 1 + Integer.BYTES;
  private static final String SAVEPOINT = "SAVEPOINT \"copy in progress\"";

  private final ArrowFormat arrow;

  /// Creates a runner for all formats.
  public CopyStreams(ArrowFormat arrow) {
    this.arrow = arrow;
  }

  /// Runs `COPY FROM STDIN` or `COPY TO STDOUT`, and returns the number of rows. A failure changes
  /// nothing, and leaves an open transaction usable.
  public long run(SqlCalls session, String sql, InputStream in, OutputStream out, long rowBytesMax)
      throws IOException {
    Command command = session.prepare(sql);
    if (!(command.statement() instanceof Statement.Copy statement)) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "expected a COPY statement");
    }
    MessageWriter writer = new MessageWriter(new Unframed(out));
    Copy copy = new Copy(session, writer, arrow);
    if (statement.in()) {
      return copy.load(command, new CopyInput((_, _, _) -> in, UTF_8, rowBytesMax));
    }

    writer.wholeMessages = true;
    writer.guard(() -> {}, rowBytesMax, _ -> {}, _ -> {});
    boolean nested = session.inTransaction();
    execute(session, nested ? SAVEPOINT : "BEGIN");
    long rows;
    try {
      rows = copy.unload(statement);
      writer.flush();
    } catch (IOException | RuntimeException | Error e) {
      undo(session, nested, e);
      throw e;
    }
    execute(session, nested ? "RELEASE " + SAVEPOINT : "COMMIT");
    return rows;
  }

  private static void undo(SqlCalls session, boolean nested, Throwable cause) {
    try {
      execute(session, nested ? "ROLLBACK TO " + SAVEPOINT : "ROLLBACK");
      if (nested) {
        execute(session, "RELEASE " + SAVEPOINT);
      }
    } catch (SqlException e) {
      cause.addSuppressed(e);
    }
  }

  private static void execute(SqlCalls session, String sql) {
    session.execute(session.prepare(sql), new Object[0]).close();
  }

  /// Passes on the contents of `CopyData` messages. A [MessageWriter] writes only whole messages.
  private static final class Unframed extends OutputStream {
    private final OutputStream out;

    Unframed(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int value) {
      throw new UnsupportedOperationException("a part of a message");
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int at = offset; at < offset + length; ) {
        int size = ByteBuffer.wrap(bytes).getInt(at + 1) - Integer.BYTES;
        if (bytes[at] == 'd') {
          out.write(bytes, at + HEADER_BYTES, size);
        }
        at += HEADER_BYTES + size;
      }
    }
  }
}

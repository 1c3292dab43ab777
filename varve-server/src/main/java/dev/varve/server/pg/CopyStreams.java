package dev.varve.server.pg;

import dev.varve.server.sql.SqlCalls;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/// Runs `COPY` on plain streams instead of a PostgreSQL connection, for the SQL shell.
public final class CopyStreams {
  private static final int HEADER_BYTES = 1 + Integer.BYTES;
  private static final int CHUNK_BYTES = 32 << 10;
  private static final String SAVEPOINT = "SAVEPOINT \"copy in progress\"";

  private CopyStreams() {}

  /// Runs `COPY FROM STDIN` or `COPY TO STDOUT`, and returns the number of rows. A failure changes
  /// nothing, and leaves an open transaction usable.
  public static long run(
      SqlCalls session, String sql, InputStream in, OutputStream out, long rowBytesMax)
      throws IOException {
    if (!(session.prepare(sql).statement() instanceof Statement.Copy statement)) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "expected a COPY statement");
    }
    MessageReader reader = new MessageReader(new Framed(in));
    reader.allow(2 * CHUNK_BYTES, _ -> {});
    MessageWriter writer = new MessageWriter(new Unframed(out));
    writer.guard(() -> {}, rowBytesMax, _ -> {}, _ -> {});
    boolean nested = session.inTransaction();
    execute(session, nested ? SAVEPOINT : "BEGIN");
    long rows;
    try {
      rows = new Copy(session, reader, writer, rowBytesMax, _ -> {}).run(statement);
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

  /// Wraps a stream's bytes in `CopyData` messages, and ends with `CopyDone`.
  private static final class Framed extends InputStream {
    private final InputStream in;
    private final ByteBuffer message = ByteBuffer.allocate(HEADER_BYTES + CHUNK_BYTES).flip();

    Framed(InputStream in) {
      this.in = in;
    }

    private ByteBuffer fill() throws IOException {
      if (!message.hasRemaining()) {
        int count = in.read(message.array(), HEADER_BYTES, CHUNK_BYTES);
        int length = Math.max(0, count);
        message.clear().put((byte) (count < 0 ? 'c' : 'd')).putInt(Integer.BYTES + length);
        message.limit(HEADER_BYTES + length).position(0);
      }
      return message;
    }

    @Override
    public int read() throws IOException {
      return fill().get() & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      int count = Math.min(length, fill().remaining());
      message.get(target, offset, count);
      return count;
    }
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

package dev.varve.sql.copy;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.SpillFile;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The bytes of one `COPY FROM`. A client sends them once, but a statement may have to run again,
/// so they are kept: the first in memory, and the rest in a spill file if the plan asks for that.
///
/// @threads the statement's
/// @lifetime one statement, whose session closes it
public final class CopyInput implements AutoCloseable {
  private static final int HEAD_BYTES = 32 << 10;

  /// The sender of the data.
  @FunctionalInterface
  public interface Client {
    /// Asks for the data, once the statement has passed its checks. The stream is not closed.
    ///
    /// @param check throws if the statement must end; a stream that waits should call it regularly
    InputStream open(boolean binary, int columns, Runnable check) throws IOException;
  }

  final long rowBytesMax;
  CopyRows.@Nullable Decoder arrow;
  private final Client client;
  private final Charset encoding;
  private @Nullable InputStream stream;
  private @Nullable Interrupts session;
  private @Nullable IOException failure;
  private byte[] head = {};
  private @Nullable SpillFile tail;
  private @Nullable InputStream replay;

  /// The statement that creates [#tail], or null if only the head is kept.
  private @Nullable StatementContext keeper;

  private long received;
  private long position;
  private boolean ended;

  /// The lines whose rows the next run sends to their shards one by one; see [CopySource#rejected].
  long searchFrom;

  long searchTo = -1;
  boolean wantsSearch;

  /// Creates an input whose text is in `encoding`, unless the statement names another.
  public CopyInput(Client client, Charset encoding, long rowBytesMax) {
    this.client = client;
    this.encoding = encoding;
    this.rowBytesMax = Math.min(rowBytesMax, 1 << 29);
  }

  /// Makes the format `arrow` available, and returns this input.
  public CopyInput withArrow(CopyRows.Decoder decoder) {
    arrow = decoder;
    return this;
  }

  /// Returns the client's encoding.
  public Charset encoding() {
    return encoding;
  }

  /// Throws the error of the client's stream, if that is why the statement has failed.
  public void throwIfBroken() throws IOException {
    if (failure != null) {
      throw failure;
    }
  }

  /// Returns whether a statement that has failed should run again to find the line of its error.
  public boolean takeSearch() {
    boolean wanted = wantsSearch;
    wantsSearch = false;
    return wanted;
  }

  /// Starts from the first byte.
  void start(StatementContext context, boolean binary, int columns, boolean keepsAll) {
    if (received > head.length + (tail == null ? 0 : tail.size())) {
      throw new SqlException(
          SqlState.SERIALIZATION_FAILURE,
          "a concurrent change of the schema interrupted the COPY, which can be retried");
    }
    session = context.transaction().session();
    keeper = keepsAll || tail != null ? context : null;
    position = 0;
    replay = tail == null ? null : tail.input();
    try {
      stream = stream != null ? stream : client.open(binary, columns, session::check);
    } catch (IOException e) {
      throw broken(e);
    }
  }

  /// Returns the number of bytes read since [#start].
  long position() {
    return position;
  }

  /// Returns whether [#read] is unlikely to wait.
  boolean isReady() {
    try {
      return position < received || ended || requireNonNull(stream).available() > 0;
    } catch (IOException e) {
      throw broken(e);
    }
  }

  /// Reads at least one byte, or returns -1 at the end.
  int read(byte[] into, int offset, int length) {
    try {
      int count;
      if (position < head.length) {
        count = Math.min(length, head.length - (int) position);
        System.arraycopy(head, (int) position, into, offset, count);
      } else if (position < received) {
        count = requireNonNull(replay).read(into, offset, length);
      } else {
        count = receive(into, offset, length);
        keep(into, offset, Math.max(0, count));
      }
      position += Math.max(0, count);
      return count;
    } catch (IOException e) {
      throw new SqlException(
          SqlState.IO_ERROR, "cannot keep the data of COPY in a spill file: " + e.getMessage(), e);
    }
  }

  /// While it waits for its client, others wait for its memory only if that is scarce.
  private int receive(byte[] into, int offset, int length) {
    Interrupts waiter = requireNonNull(session);
    waiter.check();
    boolean working = waiter.setWorking(false);
    try {
      int count = ended ? -1 : requireNonNull(stream).read(into, offset, length);
      ended = count < 0;
      return count;
    } catch (IOException e) {
      throw broken(e);
    } finally {
      waiter.setWorking(working);
    }
  }

  private void keep(byte[] bytes, int offset, int count) throws IOException {
    if (received + count <= HEAD_BYTES) {
      head = Arrays.copyOf(head, head.length + count);
      System.arraycopy(bytes, offset, head, head.length - count, count);
    } else if (keeper != null) {
      tail = tail != null ? tail : keeper.store().createSpillFile();
      tail.output().write(bytes, offset, count);
    }
    received += count;
  }

  private SqlException broken(IOException cause) {
    failure = cause;
    return new SqlException(
        SqlState.IO_ERROR, "cannot read the data of COPY: " + cause.getMessage(), cause);
  }

  @Override
  public void close() {
    if (tail != null) {
      tail.close();
    }
  }

  /// Returns the error for the format `arrow` where it is not available.
  public static SqlException lacksArrow() {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED, "COPY: the format arrow needs a server or the SQL shell");
  }
}

package dev.varve.server.pg;

import dev.varve.sql.wire.ClientInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A socket's input, for which a statement can stop waiting without closing the connection.
///
/// Not every kind of socket survives a read timeout. While a check is set, a worker therefore does
/// the reads that may block. If the check throws, the next read gets the worker's bytes.
///
/// @threads the connection's
@NullMarked
final class InterruptibleInput extends ClientInput {

  private static final int READ_BYTES = 32 << 10;

  private final InputStream source;
  private final Executor workers;
  private @Nullable Runnable check;
  private @Nullable FutureTask<Integer> pending;

  /// The bytes that the worker has read and the caller has not.
  private @Nullable ByteBuffer ahead;

  InterruptibleInput(InputStream source, Executor workers) {
    this.source = source;
    this.workers = workers;
  }

  @Override
  public void checkWith(@Nullable Runnable value) {
    check = value;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    runCheck();
    ByteBuffer buffer = ahead;
    if (buffer == null) {
      if (check == null || source.available() > 0) {
        return source.read(bytes, offset, length);
      }
      byte[] target = new byte[READ_BYTES];
      FutureTask<Integer> read = new FutureTask<>(() -> source.read(target, 0, target.length));
      workers.execute(read);
      pending = read;
      ahead = buffer = ByteBuffer.wrap(target);
    }
    if (pending != null) {
      int received = await(pending);
      if (received < 0) {
        return received;
      }
      pending = null;
      buffer.limit(received);
    }
    int count = Math.min(length, buffer.remaining());
    buffer.get(bytes, offset, count);
    ahead = buffer.hasRemaining() ? buffer : null;
    return count;
  }

  @Override
  public int available() throws IOException {
    return ahead == null ? source.available() : pending == null ? ahead.remaining() : 0;
  }

  private void runCheck() {
    if (check != null) {
      check.run();
    }
  }

  private int await(FutureTask<Integer> read) throws IOException {
    while (true) {
      try {
        return check == null ? read.get() : read.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException _) {
        runCheck();
      } catch (ExecutionException e) {
        throw new IOException(e);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      }
    }
  }
}

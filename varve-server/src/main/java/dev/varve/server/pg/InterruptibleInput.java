package dev.varve.server.pg;

import dev.varve.sql.wire.ClientInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A socket's input, for which a statement can stop waiting without closing the connection.
///
/// Not every kind of socket survives a read timeout. While a check is set, a worker therefore does
/// the reads that may block. If the check throws, the next read gets the worker's bytes.
///
/// @threads the connection's, except for [#hasEnded]
@NullMarked
final class InterruptibleInput extends ClientInput {

  private static final int READ_BYTES = 32 << 10;
  private static final int READS_AHEAD_MAX = 4;

  private final InputStream source;
  private final Executor workers;
  private @Nullable Runnable check;
  private final ReentrantLock reading = new ReentrantLock();
  private @Nullable FutureTask<ByteBuffer> pending;

  /// The bytes that the worker has read and the caller has not.
  private final Deque<ByteBuffer> ahead = new ArrayDeque<>();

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
    reading.lock();
    try {
      if (ahead.isEmpty()) {
        if (pending == null && (check == null || source.available() > 0)) {
          return source.read(bytes, offset, length);
        }
        if (!collect(await(startReading()))) {
          return -1;
        }
      }
      ByteBuffer buffer = ahead.element();
      int count = Math.min(length, buffer.remaining());
      buffer.get(bytes, offset, count);
      if (!buffer.hasRemaining()) {
        ahead.remove();
      }
      return count;
    } finally {
      reading.unlock();
    }
  }

  /// The result is empty at the end of the stream.
  private FutureTask<ByteBuffer> startReading() {
    if (pending == null) {
      byte[] target = new byte[READ_BYTES];
      FutureTask<ByteBuffer> read =
          new FutureTask<>(
              () -> ByteBuffer.wrap(target, 0, Math.max(0, source.read(target, 0, target.length))));
      workers.execute(read);
      pending = read;
    }
    return pending;
  }

  private boolean collect(ByteBuffer received) {
    if (received.hasRemaining()) {
      pending = null;
      ahead.add(received);
    }
    return received.hasRemaining();
  }

  /// Reads ahead without waiting, and returns whether that has reached the end of the stream.
  boolean hasEnded() {
    if (!reading.tryLock()) {
      return false;
    }
    try {
      return ahead.size() < READS_AHEAD_MAX
          && startReading().isDone()
          && !collect(startReading().get());
    } catch (ExecutionException _) {
      return true;
    } catch (InterruptedException | RejectedExecutionException | OutOfMemoryError _) {
      return false; // The server is stopping, or has no thread to spare.
    } finally {
      reading.unlock();
    }
  }

  @Override
  public int available() throws IOException {
    reading.lock();
    try {
      return !ahead.isEmpty()
          ? ahead.element().remaining()
          : pending == null ? source.available() : pending.isDone() ? 1 : 0;
    } finally {
      reading.unlock();
    }
  }

  private void runCheck() {
    if (check != null) {
      check.run();
    }
  }

  private ByteBuffer await(FutureTask<ByteBuffer> read) throws IOException {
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

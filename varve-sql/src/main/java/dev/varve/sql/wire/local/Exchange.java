package dev.varve.sql.wire.local;

import dev.varve.sql.wire.ClientInput;
import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The bytes between a client and its [LocalConnection], and the choice of the thread that answers
/// them.
///
/// A client that reads while its requests are unanswered answers them on its own thread. A worker
/// does so instead if the client must be able to go on meanwhile: its read has a timeout, it has
/// written more than fits, or the request is a stream.
///
/// @threads safe
final class Exchange {
  /// Each side waits while the other has this much to read, unless that is not reading.
  private static final int BUFFER_BYTES = 128 << 10;

  /// Which thread runs the connection.
  private enum Runner {
    NONE,
    CALLER,
    WORKER,
    ENDED
  }

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final ByteQueue requests = new ByteQueue();
  private final ByteQueue replies = new ByteQueue();
  private final LocalConnection connection;
  private final boolean usesCaller;
  private Runner runner = Runner.NONE;
  private boolean clientWrites;

  /// Whether the connection reads no more requests.
  private boolean stopped;

  private long dropped;
  private volatile boolean closed;

  Exchange(Supplier<Lease> opener, boolean usesCaller) {
    this.usesCaller = usesCaller;
    connection = new LocalConnection(opener, new Requests(), new Replies(), this::stop);
  }

  /// Takes the client's bytes. Once the session has ended, the first are dropped, so that the
  /// client goes on to read why.
  void write(byte[] bytes, int offset, int length) throws IOException {
    lock.lock();
    try {
      requireOpen();
      if (stopped && (dropped += length) > BUFFER_BYTES) {
        throw new SocketException("Broken pipe");
      }
      for (int done = 0; done < length && !stopped; ) {
        if (requests.size() < BUFFER_BYTES) {
          int count = Math.min(length - done, BUFFER_BYTES);
          requests.add(bytes, offset + done, count);
          done += count;
          changed.signalAll();
        } else {
          startWorkerIfIdle();
          if (!clientWrites) {
            clientWrites = true;
            changed.signalAll();
          }
          changed.awaitUninterruptibly();
        }
      }
    } finally {
      clientWrites = false;
      lock.unlock();
    }
  }

  /// Returns replies to the client. A timeout of 0 means none.
  int read(byte[] bytes, int offset, int length, int timeoutMillis) throws IOException {
    long deadline =
        timeoutMillis == 0 ? 0 : System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    lock.lock();
    try {
      while (replies.size() == 0) {
        requireOpen();
        if (runner == Runner.ENDED) {
          return -1;
        }
        if (runner == Runner.NONE && requests.size() > 0) {
          if (usesCaller && timeoutMillis == 0) {
            serve(Runner.CALLER);
          } else {
            startWorkerIfIdle();
          }
        } else if (timeoutMillis == 0) {
          changed.awaitUninterruptibly();
        } else if (!awaitUntil(deadline)) {
          throw new SocketTimeoutException("Read timed out");
        }
      }
      if (replies.size() >= BUFFER_BYTES) {
        changed.signalAll();
      }
      return replies.take(bytes, offset, length);
    } finally {
      lock.unlock();
    }
  }

  /// Returns the number of bytes that the client can read without waiting.
  int available() {
    return sizeOf(replies);
  }

  private int sizeOf(ByteQueue queue) {
    lock.lock();
    try {
      return (int) Math.min(queue.size(), Integer.MAX_VALUE);
    } finally {
      lock.unlock();
    }
  }

  /// Returns false if the time is up. Like a socket's read, it keeps an interrupt for later.
  @SuppressWarnings("WaitNotInLoop") // The callers loop.
  private boolean awaitUntil(long deadline) {
    boolean interrupted = Thread.interrupted();
    try {
      return changed.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      interrupted = true;
      return true;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void requireOpen() throws SocketException {
    if (closed) {
      throw new SocketException("Socket closed");
    }
  }

  private void startWorkerIfIdle() {
    if (runner == Runner.NONE) {
      connection
          .workers()
          .execute(
              () -> {
                lock.lock();
                try {
                  serve(Runner.WORKER);
                } finally {
                  lock.unlock();
                }
              });
      runner = Runner.WORKER;
    }
  }

  /// Answers the requests that have arrived. It releases the lock meanwhile.
  private void serve(Runner thread) {
    runner = thread;
    changed.signalAll();
    LocalConnection.Step step = LocalConnection.Step.ENDED;
    try {
      do {
        step = LocalConnection.Step.ENDED;
        step = answerBuffered(thread == Runner.CALLER);
      } while (step == LocalConnection.Step.ANSWERED && (stopped || requests.size() > 0));
    } finally {
      runner = step == LocalConnection.Step.ENDED ? Runner.ENDED : Runner.NONE;
      stopped |= runner == Runner.ENDED;
      changed.signalAll();
    }
    if (step == LocalConnection.Step.NEEDS_WORKER) {
      startWorkerIfIdle();
    }
  }

  private LocalConnection.Step answerBuffered(boolean onCaller) {
    lock.unlock();
    try {
      LocalConnection.Step step;
      do {
        step = connection.step(onCaller);
      } while (step == LocalConnection.Step.ANSWERED && connection.hasBuffered());
      return step;
    } finally {
      lock.lock();
    }
  }

  /// Ends the session without waiting. The client can still read why.
  private void stop() {
    lock.lock();
    try {
      stopped = true;
      startWorkerIfIdle();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  boolean isClosed() {
    return closed;
  }

  /// Ends the session. Unless another of the client's threads is running a statement, the session
  /// has released its locks and its database on return.
  void close() {
    connection.abort();
    lock.lock();
    try {
      closed = true;
      stopped = true;
      replies.clear();
      changed.signalAll();
      if (runner == Runner.NONE) {
        serve(Runner.CALLER);
      }
      while (runner == Runner.WORKER) {
        changed.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
  }

  private final class Requests extends ClientInput {
    private volatile @Nullable Runnable check;

    @Override
    public void checkWith(@Nullable Runnable value) {
      check = value;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      while (true) {
        Runnable current = check;
        if (current != null) {
          current.run();
        }
        lock.lock();
        try {
          if (stopped) {
            return -1;
          }
          if (requests.size() > 0) {
            changed.signalAll();
            return requests.take(bytes, offset, length);
          }
          if (runner == Runner.CALLER) {
            throw new IOException("the client reads before it has sent a whole request");
          }
          var _ = awaitUntil(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS));
        } finally {
          lock.unlock();
        }
      }
    }

    @Override
    public int available() {
      return sizeOf(requests);
    }
  }

  private final class Replies extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      lock.lock();
      try {
        while (replies.size() >= BUFFER_BYTES
            && runner != Runner.CALLER
            && !clientWrites
            && !stopped) {
          changed.awaitUninterruptibly();
        }
        requireOpen();
        replies.add(bytes, offset, length);
        changed.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }
}

package dev.varve.sql.wire.local;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.varve.kv.Store;
import dev.varve.sql.monitor.PeriodicTask;
import dev.varve.sql.session.Failures;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.wire.Backend;
import dev.varve.sql.wire.ClientInput;
import dev.varve.sql.wire.FatalException;
import dev.varve.sql.wire.Forwarding;
import dev.varve.sql.wire.Host;
import dev.varve.sql.wire.MessageReader;
import dev.varve.sql.wire.MessageWriter;
import dev.varve.sql.wire.Startup;
import dev.varve.sql.wire.Timeouts;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The server's side of a [LocalSocket]. It has no thread of its own, and advances one message at a
/// time.
///
/// @threads one at a time, except for [#abort]
final class LocalConnection implements Host {
  /// The outcome of a [#step].
  enum Step {
    ANSWERED,
    /// The message was read, and waits for a step on a worker.
    NEEDS_WORKER,
    ENDED
  }

  /// The workers end soon, so that they hold on to neither a JVM nor a class loader.
  private static final Executor WORKERS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          1,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform()
              .daemon()
              .name("varve-sql-local-", 0)
              .inheritInheritableThreadLocals(false)
              .stackSize(STACK_BYTES)
              .factory());

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);
  private static final long MESSAGE_BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;
  private static final int NO_MESSAGE = -1;

  /// The clients by the keys of their cancel requests.
  private static final Map<String, LocalClient> CANCELLABLE = new ConcurrentHashMap<>();

  private final Supplier<Lease> opener;
  private final ClientInput input;
  private final MessageReader in;
  private final MessageWriter out;
  private final Runnable onTermination;
  private final Timeouts timeouts = new Timeouts();
  private @Nullable Lease lease;
  private volatile @Nullable LocalClient client;
  private @Nullable Backend backend;
  private String key = "";
  private int deferred = NO_MESSAGE;
  private long buffers;
  private boolean watched;
  private volatile boolean ended;

  /// @param onTermination must make the next read of the input fail, and have a step run
  LocalConnection(
      Supplier<Lease> opener, ClientInput input, OutputStream output, Runnable onTermination) {
    this.opener = opener;
    this.input = input;
    this.onTermination = onTermination;
    in = new MessageReader(input);
    out = new MessageWriter(output);
  }

  /// Returns whether input has been read that still needs a step.
  boolean hasBuffered() {
    return in.hasBuffered();
  }

  /// Answers one message.
  Step step(boolean onCaller) {
    Step step = Step.ENDED;
    try {
      step = backend == null ? start() : answer(backend, onCaller);
    } catch (FatalException e) {
      sayGoodbye(e);
    } catch (IOException e) {
      LocalClient open = client;
      sayGoodbye(
          new FatalException(
              open != null && open.isBroken()
                  ? open.brokenReason()
                  : new SqlException(
                      SqlState.CONNECTION_FAILURE, "the connection has failed: " + e, e),
              true));
    } catch (RuntimeException | OutOfMemoryError e) {
      sayGoodbye(new FatalException(Failures.translate(e), true));
    } finally {
      if (step == Step.ENDED) {
        close();
      }
    }
    return step;
  }

  private Step answer(Backend serving, boolean onCaller) throws IOException {
    if (watched) {
      timeouts.stopWaiting();
    }
    char type = deferred == NO_MESSAGE ? serving.next() : (char) deferred;
    if (onCaller && serving.converses(type)) {
      deferred = type;
      return Step.NEEDS_WORKER;
    }
    deferred = NO_MESSAGE;
    if (!serving.answer(type)) {
      return Step.ENDED;
    }
    if (serving.isReady()) {
      startWaiting(requireNonNull(client));
    }
    return Step.ANSWERED;
  }

  private Step start() throws IOException {
    in.nextUntyped();
    int code = in.integer();
    switch (code) {
      case Startup.TLS_REQUEST, Startup.GSS_REQUEST -> out.target().write('N');
      case Startup.CANCEL_REQUEST -> {
        Optional.ofNullable(CANCELLABLE.get(in.latin1(in.remaining())))
            .ifPresent(LocalClient::cancel);
        return Step.ENDED;
      }
      default -> logIn(new Startup(code, in, out));
    }
    return Step.ANSWERED;
  }

  private void logIn(Startup startup) throws IOException {
    lease = opener.get();
    LocalClient opened = new LocalClient(lease.database(), startup);
    client = opened;
    opened.activity().closeWith(onTermination);
    opened.open(startup);
    in.allow(MESSAGE_BYTES_MAX, this::charge);
    out.guard(opened::passBarrier, MESSAGE_BYTES_MAX, this::charge, bytes -> buffers += bytes);
    backend = new Backend(this, Forwarding.NONE, opened, input, in, out);
    if (startup.replicates()) {
      backend.replicate();
    }
    byte[] secret = startup.cancelKey(opened.activity().pid());
    key = new String(secret, ISO_8859_1);
    CANCELLABLE.put(key, opened);
    out.begin('R').int32(0).end();
    out.begin('K').bytes(secret).end();
    backend.ready();
    startWaiting(opened);
  }

  /// Most sessions have no limits, and need no thread that checks them.
  private void startWaiting(LocalClient open) {
    if (!watched && Timeouts.applyTo(open)) {
      watched = true;
      Thread.ofVirtual().name("varve-sql-timeouts").start(() -> watch(open));
    }
    if (watched) {
      timeouts.startWaiting(open, true);
    }
  }

  private void watch(LocalClient open) {
    Runnable check = new PeriodicTask(() -> timeouts.check(open, System.nanoTime()));
    while (!ended && open.activity().termination() == null) {
      check.run();
      LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
    }
  }

  private void sayGoodbye(FatalException cause) {
    try {
      out.fatal(cause);
    } catch (IOException _) {
      // The client has closed its end.
    }
  }

  /// Cancels the running statement, and makes all later ones fail.
  void abort() {
    LocalClient open = client;
    if (open != null) {
      open.abort();
    }
  }

  private void close() {
    ended = true;
    CANCELLABLE.remove(key);
    try (LocalClient _ = client) {
      if (backend != null) {
        backend.close();
      }
    } finally {
      if (lease != null) {
        lease.release().run();
      }
    }
  }

  @Override
  public Executor workers() {
    return WORKERS;
  }

  @Override
  public Store spool() {
    return requireNonNull(lease).database().store();
  }

  @Override
  public long rowBytesMax() {
    return MESSAGE_BYTES_MAX / 4;
  }

  @Override
  public void charge(long bytes) {
    if (bytes > 0 && buffers + bytes > MESSAGE_BYTES_MAX) {
      throw new SqlException(
          SqlState.OUT_OF_MEMORY,
          "the messages and prepared statements of a connection would exceed a quarter of the"
              + " heap");
    }
    buffers += bytes;
  }
}

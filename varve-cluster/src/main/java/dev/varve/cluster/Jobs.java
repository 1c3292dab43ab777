package dev.varve.cluster;

import static java.util.Objects.requireNonNull;

import dev.varve.cluster.group.Waits;
import dev.varve.cluster.net.Lane;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.storage.Member;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import dev.varve.server.cluster.Request;
import dev.varve.server.reply.Packet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.json.JsonMapper;

/// Runs work of any duration on a chosen node.
///
/// The caller repeats its request until the result is ready. A node cancels a job that no caller
/// has asked about for a while, so a caller that dies leaves nothing running.
///
/// @threads safe
final class Jobs implements AutoCloseable {
  static final String SERVICE = "job";

  /// How long a job, or anything else that is held for a caller, outlives the caller's silence.
  static final Duration LEASE = Duration.ofSeconds(30);

  private static final System.Logger LOG = System.getLogger(Jobs.class.getName());
  private static final Duration CALL_TIME = Duration.ofSeconds(10);
  private static final int RUNNING = 0;
  private static final int DONE = 1;
  private static final int FAILED = 2;

  /// A kind of job, with the types of its request and result. Both travel as JSON.
  record Kind<Q, R>(String name, Class<Q> request, Class<R> result) {}

  /// Does a job. It should run `cancellation` often, which throws once the job is abandoned.
  @FunctionalInterface
  interface Worker<Q, R> {
    R run(Q request, Runnable cancellation);
  }

  private static final class Job {
    final CompletableFuture<byte[]> response = new CompletableFuture<>();
    volatile long askedAt = System.nanoTime();
    volatile boolean cancelled;
  }

  private final Network network;
  private final Peers peers;
  private final int self;
  private final Map<String, Worker<byte[], byte[]>> workers = new ConcurrentHashMap<>();
  private final Map<UUID, Job> jobs = new ConcurrentHashMap<>();
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("varve-job-", 0).factory());
  private volatile boolean closed;

  Jobs(Network network, Peers peers, int self) {
    this.network = network;
    this.peers = peers;
    this.self = self;
  }

  <Q, R> void serve(Kind<Q, R> kind, Worker<Q, R> worker) {
    JsonMapper json = JsonMapper.shared();
    workers.put(
        kind.name,
        (request, cancellation) ->
            json.writeValueAsBytes(
                worker.run(json.readValue(request, kind.request), cancellation)));
  }

  /// Starts a job unless it is running, and responds when it ends or after a second.
  CompletableFuture<byte[]> answer(byte[] request) {
    Packet.Reader in = new Packet.Reader(request);
    UUID id = in.id();
    Job job =
        jobs.computeIfAbsent(id, _ -> start(requireNonNull(workers.get(in.text())), in.bytes()));
    job.askedAt = System.nanoTime();
    return job.response
        .copy()
        .completeOnTimeout(new byte[] {RUNNING}, 1, TimeUnit.SECONDS)
        .thenApply(response -> {
          if (response[0] != RUNNING) {
            jobs.remove(id);
          }
          return response;
        });
  }

  private Job start(Worker<byte[], byte[]> worker, byte[] request) {
    Job job = new Job();
    Runnable cancellation =
        () -> {
          if (job.cancelled || closed) {
            throw new CancellationException("the node is stopping, or the caller has given up");
          }
        };
    threads.execute(() -> {
      try {
        job.response.complete(
            new Packet().code(DONE).bytes(worker.run(request, cancellation)).toBytes());
      } catch (RuntimeException | Error e) {
        job.response.complete(new Packet().code(FAILED).text(explain(e)).toBytes());
      }
    });
    return job;
  }

  private static String explain(Throwable failure) {
    if (failure instanceof VarveException || failure instanceof CancellationException) {
      return String.valueOf(failure.getMessage());
    }
    LOG.log(System.Logger.Level.ERROR, "A job failed unexpectedly", failure);
    return failure.toString();
  }

  /// Runs a job on a node and waits for it.
  ///
  /// @param cancellation runs about once a second, and throws to abandon the job
  /// @throws UsageException if the job fails or the node is lost; the message names the node
  <Q, R> R call(Member node, Kind<Q, R> kind, Q request, Runnable cancellation) {
    byte[] bytes =
        new Packet()
            .id(UUID.randomUUID())
            .text(kind.name)
            .bytes(JsonMapper.shared().writeValueAsBytes(request))
            .toBytes();
    while (true) {
      cancellation.run();
      Packet.Reader in = new Packet.Reader(ask(node, bytes));
      int state = in.code();
      if (state == DONE) {
        return JsonMapper.shared().readValue(in.bytes(), kind.result);
      } else if (state == FAILED) {
        throw new UsageException("on " + node.address() + ": " + in.text());
      }
    }
  }

  private byte[] ask(Member node, byte[] request) {
    long deadline = System.nanoTime() + network.limits().stretch(LEASE).toNanos();
    while (!closed) {
      try {
        return (node.id() == self
                ? answer(request)
                : network.call(node.peerAddress(), Lane.CALLS, SERVICE, request, CALL_TIME))
            .join();
      } catch (CompletionException e) {
        if (System.nanoTime() - deadline > 0
            || !Waits.until(Duration.ofSeconds(3), () -> peers.isReachable(node))) {
          throw new UsageException(node.address() + " does not respond", e);
        }
        Waits.pause(Duration.ofMillis(100));
      }
    }
    throw new CancellationException("the node is stopping");
  }

  /// Runs `work` for all items at once and returns the results in order. The first failure is
  /// thrown at once, and makes the cancellation that the others were given throw.
  <T, R> List<R> forAll(Collection<T> items, Runnable cancellation, Worker<T, R> work) {
    CompletableFuture<Void> failure = new CompletableFuture<>();
    Runnable either =
        () -> {
          cancellation.run();
          if (failure.isDone()) {
            throw new CancellationException("another job has failed");
          }
        };
    List<CompletableFuture<R>> results = new ArrayList<>();
    for (T item : items) {
      CompletableFuture<R> result =
          CompletableFuture.supplyAsync(() -> work.run(item, either), threads);
      results.add(result);
      var _ =
          result.whenComplete(
              (_, error) -> Optional.ofNullable(error).ifPresent(failure::completeExceptionally));
    }
    var _ =
        Request.await(
            CompletableFuture.anyOf(
                failure, CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))));
    return results.stream().map(CompletableFuture::join).toList();
  }

  /// Returns whether something that was last asked for at this [System#nanoTime] is abandoned.
  boolean hasExpired(long askedAt) {
    return System.nanoTime() - askedAt > network.limits().stretch(LEASE).toNanos();
  }

  /// Cancels the abandoned jobs.
  void tick() {
    jobs.values().forEach(job -> job.cancelled = job.cancelled || hasExpired(job.askedAt));
    jobs.values().removeIf(job -> job.cancelled);
  }

  /// Cancels all jobs and waits for them.
  @Override
  public void close() {
    closed = true;
    threads.close();
  }
}

package dev.varve.cluster.site;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cluster.net.Address;
import dev.varve.cluster.task.Tasks;
import dev.varve.kv.UsageException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;

/// Calls the leader of a shard, in this site or the other. Any node passes a call on to the leader.
///
/// A [UsageException] means that repeating the call will not help.
///
/// @threads safe; calls block
final class Calls {

  private static final byte DONE = 0;
  private static final byte REFUSED = 1;
  private static final byte FAILED = 2;

  /// A kind of call, with its request type and the encoding of its answer.
  record Op<Q, A>(
      String name,
      Duration timeout,
      Class<Q> request,
      Function<A, byte[]> encoder,
      Function<byte[], A> decoder) {
    static <Q, A> Op<Q, A> of(String name, int seconds, Class<Q> request, Class<A> answer) {
      return new Op<>(
          name,
          Duration.ofSeconds(seconds),
          request,
          Wire::encode,
          bytes -> Wire.decode(bytes, answer));
    }
  }

  /// Precedes a request.
  ///
  /// @param site the id that the receiving site must have, or 0 for any
  record Header(String op, long site, int shard, boolean forwarded, long timeoutMillis) {}

  private final Host host;
  private final Tasks tasks;
  private final LongSupplier siteId;
  private final Map<String, BiFunction<Shard, byte[], byte[]>> handlers = new ConcurrentHashMap<>();

  /// Selects the node of the other site that answered last.
  private final AtomicInteger preferred = new AtomicInteger();

  Calls(Host host, LongSupplier siteId) {
    this.host = host;
    tasks = host.tasks();
    this.siteId = siteId;
  }

  <Q, A> void serve(Op<Q, A> op, BiFunction<Shard, Q, A> handler) {
    handlers.put(
        op.name,
        (replica, body) -> op.encoder.apply(handler.apply(replica, Wire.decode(body, op.request))));
  }

  void listen() {
    host.listen(this::answerLater);
  }

  private CompletableFuture<byte[]> answerLater(byte[] request, boolean fromMember) {
    try {
      return CompletableFuture.supplyAsync(() -> answer(request, fromMember), tasks);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(failure(FAILED, "the node is stopping"));
    }
  }

  private byte[] answer(byte[] request, boolean fromMember) {
    try {
      Header header = Wire.decode(Wire.first(request), Header.class);
      if (header.forwarded && !fromMember) {
        throw new IllegalStateException("the node at this address belongs to another cluster");
      }
      if (header.site != 0 && header.site != siteId.getAsLong()) {
        throw new IllegalStateException("the other site was detached or replaced");
      }
      return Wire.join(new byte[] {DONE}, route(header, Wire.rest(request)));
    } catch (RuntimeException e) {
      return failure(e instanceof UsageException ? REFUSED : FAILED, explain(e));
    }
  }

  private static byte[] failure(byte outcome, String message) {
    return Wire.join(new byte[] {outcome}, message.getBytes(UTF_8));
  }

  private byte[] route(Header header, byte[] body) {
    Shard replica = host.replica(header.shard);
    if (replica != null && replica.leads()) {
      BiFunction<Shard, byte[], byte[]> handler = handlers.get(header.op);
      if (handler == null) {
        throw new UsageException("the sites run different versions of Varve");
      }
      return handler.apply(replica, body);
    }
    Address leader = header.forwarded ? null : host.leader(header.shard);
    if (leader == null) {
      throw new IllegalStateException("shard " + header.shard + " has no leader");
    }
    return send(leader, new Header(header.op, 0, header.shard, true, header.timeoutMillis), body);
  }

  private byte[] send(Address node, Header header, byte[] body) {
    byte[] answer =
        await(
            tasks,
            host.call(
                node,
                header.forwarded,
                Wire.join(Wire.encode(header), body),
                Duration.ofMillis(header.timeoutMillis)));
    byte outcome = Wire.first(answer)[0];
    if (outcome == DONE) {
      return Wire.rest(answer);
    }
    String message = new String(Wire.rest(answer), UTF_8);
    throw outcome == REFUSED ? new UsageException(message) : new IllegalStateException(message);
  }

  /// Calls the leader of one of this site's shards.
  <Q, A> A local(Op<Q, A> op, int shard, Q request) {
    Header header = new Header(op.name, 0, shard, false, op.timeout.toMillis());
    return op.decoder.apply(route(header, Wire.encode(request)));
  }

  /// Calls the leaders of several shards at once, and waits for all even if one fails.
  <Q, A> Map<Integer, A> each(Op<Q, A> op, Collection<Integer> shards, IntFunction<Q> request) {
    Map<Integer, CompletableFuture<A>> pending = new TreeMap<>();
    for (int shard : shards) {
      pending.put(
          shard,
          CompletableFuture.supplyAsync(() -> local(op, shard, request.apply(shard)), tasks));
    }
    await(tasks, CompletableFuture.allOf(pending.values().toArray(CompletableFuture<?>[]::new)));
    Map<Integer, A> answers = new TreeMap<>();
    pending.forEach((shard, answer) -> answers.put(shard, answer.join()));
    return answers;
  }

  /// Calls the leader of one of the other site's shards, trying each of its nodes once.
  <Q, A> A remote(State.Peer site, Op<Q, A> op, int shard, Q request) {
    Header header = new Header(op.name, site.id(), shard, false, op.timeout.toMillis());
    int first = preferred.get();
    String failure = "no address is known";
    for (int i = 0; i < site.nodes().size() && !tasks.isClosed(); i++) {
      int choice = (first + i) % site.nodes().size();
      Address node = Address.parse(site.nodes().get(choice));
      try {
        A answer = op.decoder.apply(send(node, header, Wire.encode(request)));
        preferred.set(choice);
        return answer;
      } catch (IllegalStateException e) {
        failure = node + ": " + e.getMessage();
      }
    }
    throw new IllegalStateException(failure);
  }

  /// Waits without a time limit, since an abandoned proposal could still take effect.
  static <T> T await(Tasks tasks, CompletableFuture<T> result) {
    try {
      return tasks.done(result).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof UsageException refusal
          ? refusal
          : new IllegalStateException(explain(e), e);
    }
  }

  static String explain(Throwable error) {
    if (error instanceof SSLException) {
      return "TLS failed; check the peer port, and that both sites have the same cluster key";
    }
    Throwable cause = error.getCause();
    return cause == null ? String.valueOf(error.getMessage()) : explain(cause);
  }
}

package dev.varve.server.forward;

import dev.varve.server.cluster.Following;
import dev.varve.server.cluster.Following.Link;
import dev.varve.server.reply.Packet;
import java.net.SocketException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A node's tunnels: those that it has opened to the leader of shard 0, and those that it serves.
/// Only members of the cluster can call, so the leader trusts them to have checked their users.
///
/// @threads safe
public final class Tunnels implements AutoCloseable {
  /// The interval of [#tick].
  public static final int TICK_MILLIS = 1000;

  /// A session whose node has been silent this long ends, which releases its locks.
  private static final int SILENT_TICKS_MAX = 10;

  /// A former leader gets this long to deliver the outcome of its last commits.
  private static final int DEPOSED_TICKS_MAX = 3;

  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /// The protocol in a tunnel.
  public enum Kind {
    POSTGRESQL,
    REDIS,
    HTTP
  }

  private final Following cluster;
  private final BooleanSupplier leads;
  private final Link self = this::answer;
  private final SecureRandom ids = new SecureRandom();
  private final Map<Kind, Consumer<ServedTunnel>> handlers = new ConcurrentHashMap<>();
  private final Set<Tunnel> opened = ConcurrentHashMap.newKeySet();
  private final Map<Long, ServedTunnel> served = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /// @param leads returns whether this node runs SQL now
  public Tunnels(Following cluster, BooleanSupplier leads) {
    this.cluster = cluster;
    this.leads = leads;
  }

  /// Sets what starts to serve the tunnels of a kind. It must not block, and must close them.
  public void serve(Kind kind, Consumer<ServedTunnel> handler) {
    handlers.put(kind, handler);
    cluster.serve(self);
  }

  /// This node may win the election that a session is waiting for.
  private @Nullable Link leader() {
    return leads.getAsBoolean() ? self : cluster.leader();
  }

  /// Opens a tunnel to the leader. Returns null if no node accepts it within five seconds.
  public @Nullable Tunnel open(Kind kind, byte[] opening) {
    for (long began = System.nanoTime(); !closed && System.nanoTime() - began < PATIENCE_NANOS; ) {
      Link link = leader();
      if (link != null) {
        Tunnel tunnel = new Tunnel(link, ids.nextLong(), opened::remove);
        int status = open(tunnel, kind, opening);
        if (status == Message.OK) {
          opened.add(tunnel);
          return tunnel;
        }
        if (status == Message.NOT_SERVED) {
          return null;
        }
      }
      LockSupport.parkNanos(RETRY_NANOS);
    }
    return null;
  }

  /// An attempt that fails has no effect, since a session runs only what is sent later.
  @SuppressWarnings("EnumOrdinal")
  private static int open(Tunnel tunnel, Kind kind, byte[] opening) {
    try {
      byte[] request = Message.OPEN.to(tunnel.id).code(kind.ordinal()).bytes(opening).toBytes();
      return tunnel.link.call(request).join()[0];
    } catch (CompletionException _) {
      return Message.UNKNOWN;
    }
  }

  @SuppressWarnings("EnumOrdinal")
  private CompletableFuture<byte[]> answer(byte[] request) {
    Packet.Reader in = new Packet.Reader(request);
    Message message = Message.values()[in.code()];
    long id = in.number();
    if (message == Message.OPEN) {
      return status(accept(id, Kind.values()[in.code()], in.bytes()));
    }
    if (message == Message.KEEP) {
      for (long kept : in.list(in::number)) {
        served.computeIfPresent(kept, (_, tunnel) -> keep(tunnel));
      }
      return status(Message.OK);
    }
    ServedTunnel tunnel = message == Message.CLOSE ? served.remove(id) : served.get(id);
    if (tunnel == null) {
      return status(Message.UNKNOWN);
    }
    if (message == Message.CLOSE) {
      tunnel.abandon();
    } else if (message == Message.CANCEL) {
      tunnel.cancel();
    } else if (message == Message.AWAIT_ROOM) {
      return keep(tunnel).awaitRoom();
    } else {
      return message == Message.SEND ? keep(tunnel).send(in.bytes()) : keep(tunnel).receive();
    }
    return status(Message.OK);
  }

  private static ServedTunnel keep(ServedTunnel tunnel) {
    tunnel.keep();
    return tunnel;
  }

  private static CompletableFuture<byte[]> status(int status) {
    return CompletableFuture.completedFuture(Message.answer(status));
  }

  private int accept(long id, Kind kind, byte[] opening) {
    Consumer<ServedTunnel> handler = handlers.get(kind);
    if (closed || !leads.getAsBoolean()) {
      return Message.NOT_LEADER;
    }
    if (handler == null) {
      return Message.NOT_SERVED;
    }
    try {
      ServedTunnel tunnel = new ServedTunnel(opening);
      served.put(id, tunnel);
      handler.accept(tunnel);
      if (closed) {
        tunnel.abandon();
      }
      return Message.OK;
    } catch (SocketException | RuntimeException _) {
      served.remove(id);
      return Message.NOT_LEADER; // The server is stopping.
    }
  }

  /// Keeps this node's tunnels alive, and ends those whose other node is gone.
  public void tick() {
    served.forEach(
        (id, tunnel) -> {
          if (tunnel.tick() > SILENT_TICKS_MAX) {
            served.remove(id);
            tunnel.abandon();
          }
        });
    Link leader = opened.isEmpty() ? null : leader();
    Map<Link, List<Long>> alive = new HashMap<>();
    for (Tunnel tunnel : opened) {
      tunnel.deposedTicks =
          leader == null || leader.equals(tunnel.link) ? 0 : tunnel.deposedTicks + 1;
      if (tunnel.deposedTicks > DEPOSED_TICKS_MAX) {
        tunnel.close();
      } else {
        alive.computeIfAbsent(tunnel.link, _ -> new ArrayList<>()).add(tunnel.id);
      }
    }
    alive.forEach(
        (link, kept) -> {
          Packet request = Message.KEEP.to(0);
          var _ = link.call(request.list(kept, request::number).toBytes());
        });
  }

  /// Ends all sessions in either direction.
  @Override
  public void close() {
    closed = true;
    opened.forEach(Tunnel::close);
    served.values().forEach(ServedTunnel::abandon);
  }
}

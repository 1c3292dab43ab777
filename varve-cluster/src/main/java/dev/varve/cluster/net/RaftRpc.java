package dev.varve.cluster.net;

import static java.util.Objects.requireNonNull;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import com.google.protobuf.Message;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Makes JRaft send through a [Network]. JRaft loads this class as a service.
@SPI(priority = 100)
public final class RaftRpc implements RaftRpcFactory {
  /// Provides the files of a snapshot that a peer is to install.
  public interface SnapshotSource {
    /// Returns the request with the place of the files, which must stay until `response` completes.
    CompletableFuture<RpcRequests.InstallSnapshotRequest> complete(
        RpcRequests.InstallSnapshotRequest request,
        boolean reachable,
        CompletableFuture<?> response);
  }

  /// The options of a group, which carry the network to its client.
  public static final class Options extends NodeOptions {
    private final Network network;
    private final LongConsumer onSnapshotBytes;
    private final SnapshotSource snapshots;

    /// Creates options; `onSnapshotBytes` receives the size of each downloaded part of a snapshot.
    public Options(Network network, LongConsumer onSnapshotBytes, SnapshotSource snapshots) {
      this.snapshots = snapshots;
      this.network = network;
      this.onSnapshotBytes = onSnapshotBytes;
    }

    /// Returns how long a leader stays without hearing from a majority. No read relies on it. With
    /// JRaft's limit of one timeout, a pause of half that length could depose an idle leader.
    @Override
    public int getLeaderLeaseTimeoutMs() {
      return 2 * getElectionTimeoutMs();
    }
  }

  @Override
  public void registerProtobufSerializer(String className, Object... args) {}

  @Override
  public RpcClient createRpcClient(ConfigHelper<RpcClient> helper) {
    return new Client();
  }

  @Override
  public RpcServer createRpcServer(Endpoint endpoint, ConfigHelper<RpcServer> helper) {
    throw new UnsupportedOperationException("Network.listen serves all groups");
  }

  /// Reports every peer as connected; otherwise JRaft would ping it while holding its lock.
  private static final class Client implements RpcClient {
    private final Map<Endpoint, Address> addresses = new ConcurrentHashMap<>();
    private @Nullable Options options;

    @Override
    public boolean init(RpcOptions given) {
      options = (Options) given;
      return true;
    }

    @Override
    public void invokeAsync(
        Endpoint endpoint,
        Object request,
        InvokeContext context,
        InvokeCallback callback,
        long timeoutMillis)
        throws RemotingException {
      CompletableFuture<Message> response = new CompletableFuture<>();
      var _ =
          request instanceof RpcRequests.AppendEntriesRequest
              ? response.whenComplete(callback::complete)
              : response.whenCompleteAsync(
                  (message, error) -> {
                    if (message instanceof RpcRequests.GetFileResponse part) {
                      requireNonNull(options).onSnapshotBytes.accept(part.getData().size());
                    }
                    callback.complete(message, error);
                  },
                  callback.executor());
      try {
        Network network = requireNonNull(options).network;
        Address moved = network.movedTo(receiver(request));
        Address peer = moved == null ? addresses.computeIfAbsent(endpoint, Address::of) : moved;
        Lane lane = Lane.of((Message) request);
        Duration limit =
            lane == Lane.CONTROL ? Duration.ofMillis(timeoutMillis) : network.limits().stall();
        if (request instanceof RpcRequests.InstallSnapshotRequest install) {
          var _ =
              requireNonNull(options)
                  .snapshots
                  .complete(install, network.reaches(peer), response)
                  .thenAccept(ready -> network.send(peer, lane, ready, limit, response))
                  .whenComplete(
                      (_, error) -> {
                        if (error != null) {
                          response.completeExceptionally(error);
                        }
                      });
        } else {
          network.send(peer, lane, (Message) request, limit, response);
        }
      } catch (RejectedExecutionException e) {
        throw new RemotingException(e);
      }
    }

    /// Returns the Raft name of a request's receiver. A request for a file has none, and its
    /// endpoint is current.
    private static String receiver(Object request) {
      return switch (request) {
        case RpcRequests.AppendEntriesRequest append -> append.getPeerId();
        case RpcRequests.ReadIndexRequest read -> read.getPeerId();
        case RpcRequests.RequestVoteRequest vote -> vote.getPeerId();
        case RpcRequests.TimeoutNowRequest now -> now.getPeerId();
        case RpcRequests.InstallSnapshotRequest install -> install.getPeerId();
        default -> "";
      };
    }

    @Override
    public Object invokeSync(
        Endpoint endpoint, Object request, InvokeContext context, long timeoutMillis) {
      throw new UnsupportedOperationException("only needed for pings");
    }

    @Override
    public boolean checkConnection(Endpoint endpoint) {
      return true;
    }

    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
      return true;
    }

    @Override
    public void closeConnection(Endpoint endpoint) {}

    @Override
    public void registerConnectEventListener(ReplicatorGroup group) {}

    @Override
    public void shutdown() {}
  }
}

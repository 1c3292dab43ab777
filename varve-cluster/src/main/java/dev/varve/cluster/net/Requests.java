package dev.varve.cluster.net;

import static java.util.Objects.requireNonNull;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.UnsafeByteOperations;
import dev.varve.cluster.net.Network.Service;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Passes a peer's request to the Raft group that it names. JRaft's remote administration is not
/// served.
final class Requests {
  private final Appends appends;
  private final Executor workers;
  private final UnaryOperator<String> answers;

  private final Map<String, Service> services;
  private final Map<String, Service> openServices;
  private final Function<String, @Nullable Address> movedTo;

  Requests(
      Executor workers,
      UnaryOperator<String> answers,
      Map<String, Service> services,
      Map<String, Service> openServices,
      Function<String, @Nullable Address> movedTo) {
    this.movedTo = movedTo;
    this.services = services;
    this.openServices = openServices;
    this.appends = new Appends(workers);
    this.workers = workers;
    this.answers = answers;
  }

  /// Returns whether a node of another cluster may make this request. The call of a service that
  /// has not started yet just fails.
  boolean isOpenToOthers(Message request) {
    return request instanceof Any call
        && (openServices.containsKey(call.getTypeUrl())
            || !services.containsKey(call.getTypeUrl()));
  }

  /// Returns the response that makes a request fail.
  static Message refuse(Message request, String reason) {
    return switch (request) {
      case Any _ -> StringValue.of(reason);
      case StringValue _ -> StringValue.of("");
      default ->
          RpcRequests.ErrorResponse.newBuilder()
              .setErrorCode(RaftError.EACCES.getNumber())
              .setErrorMsg(reason)
              .build();
    };
  }

  void handle(Message request, boolean fromMember, Consumer<Message> respond) {
    Responder responder = new Responder(respond);
    if (request instanceof RpcRequests.AppendEntriesRequest append) {
      appends.handleRequest(responder, append); // Appends must stay in order.
    } else if (request instanceof Any call) {
      Service service = (fromMember ? services : openServices).get(call.getTypeUrl());
      var _ =
          CompletableFuture.completedFuture(call.getValue().toByteArray())
              .thenCompose(bytes -> requireNonNull(service, "unknown service").answer(bytes))
              .whenComplete((result, error) ->
                  respond.accept(
                      error == null ? wrap("", result) : StringValue.of(error.toString())));
    } else {
      workers.execute(() -> handleBlocking(request, responder));
    }
  }

  static Message wrap(String name, byte[] bytes) {
    return Any.newBuilder()
        .setTypeUrl(name)
        .setValue(UnsafeByteOperations.unsafeWrap(bytes))
        .build();
  }

  private void handleBlocking(Message request, Responder responder) {
    switch (request) {
      case StringValue question ->
          responder.sendResponse(StringValue.of(answers.apply(question.getValue())));
      case RpcRequests.RequestVoteRequest vote ->
          new RequestVoteRequestProcessor(workers).handleRequest(responder, vote);
      case RpcRequests.ReadIndexRequest read ->
          new ReadIndexRequestProcessor(workers).handleRequest(responder, read);
      case RpcRequests.TimeoutNowRequest now ->
          new TimeoutNowRequestProcessor(workers).handleRequest(responder, now);
      case RpcRequests.InstallSnapshotRequest install ->
          new InstallSnapshotRequestProcessor(workers).handleRequest(responder, located(install));
      case RpcRequests.GetFileRequest file -> {
        SnapshotFiles.prepare(file);
        new GetFileRequestProcessor(workers).handleRequest(responder, file);
      }
      default -> throw new IllegalArgumentException("not a request: " + request.getClass());
    }
  }

  /// Points the snapshot's URI to where its sender is now.
  private RpcRequests.InstallSnapshotRequest located(RpcRequests.InstallSnapshotRequest install) {
    Address sender = movedTo.apply(install.getServerId());
    String uri = install.getUri();
    return sender == null
        ? install
        : install.toBuilder()
            .setUri(
                Snapshot.REMOTE_SNAPSHOT_URI_SCHEME
                    + sender.toEndpoint()
                    + uri.substring(uri.lastIndexOf('/')))
            .build();
  }

  private record Responder(Consumer<Message> respond) implements RpcContext {
    @Override
    public void sendResponse(Object response) {
      respond.accept((Message) response);
    }

    @Override
    public Connection getConnection() {
      throw new UnsupportedOperationException("only needed with replicatorPipeline");
    }

    @Override
    public String getRemoteAddress() {
      return "peer";
    }
  }
}

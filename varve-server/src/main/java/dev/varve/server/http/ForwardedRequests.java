package dev.varve.server.http;

import dev.varve.server.forward.Frames;
import dev.varve.server.forward.ServedTunnel;
import dev.varve.server.forward.Tunnel;
import dev.varve.server.forward.Tunnels;
import dev.varve.server.login.Clients;
import dev.varve.server.login.Identity;
import dev.varve.server.reply.Packet;
import dev.varve.server.service.Service;
import dev.varve.server.sql.SessionState;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;

/// Passes the requests of the SQL editor, uploads and the line protocol to the leader, which holds
/// their sessions. The client's node checks the credentials, and sends only the user's name.
final class ForwardedRequests {
  private static final System.Logger LOG = System.getLogger(ForwardedRequests.class.getName());
  private static final List<String> HEADERS = List.of("Content-Type", "Upload-Id", "Upload-Offset");

  private ForwardedRequests() {}

  /// Returns the leader's response.
  static Response forward(Service service, Peer peer, Request request) {
    Packet opening = new Packet().text(peer.identifyOnce(request).name());
    SessionState.write(opening, peer.remote());
    Tunnel tunnel = service.sql().forward(Tunnels.Kind.HTTP, opening.toBytes());
    if (tunnel == null) {
      throw new Rejection(
          503, "the request had no effect: this node reaches no leader that serves HTTP");
    }
    Packet out = new Packet().text(request.path() + "?" + request.query());
    HEADERS.forEach(name -> out.text(request.header(name)));
    try (tunnel) {
      return peer.cancellable(tunnel::close, () -> exchange(tunnel, out.bytes(request.body())));
    }
  }

  private static Response exchange(Tunnel tunnel, Packet request) {
    try {
      Packet.Reader in = new Packet.Reader(tunnel.exchange(request.toBytes()));
      return new Response(in.integer(), in.text(), in.bytes());
    } catch (IOException e) {
      throw new Rejection(
          502, "the connection to the leader was lost; the request may have taken effect");
    }
  }

  /// Answers one request of another node's client. Blocks.
  static void serve(
      Service service,
      Clients clients,
      ServedTunnel tunnel,
      Tokens tokens,
      BiFunction<Peer, Request, Response> handler) {
    try (tunnel) {
      Packet.Reader opening = new Packet.Reader(tunnel.opening());
      Identity user = Identity.find(service, opening.text()).join().orElse(null);
      InetSocketAddress remote = SessionState.readAddress(opening);
      Packet.Reader in = new Packet.Reader(Frames.read(tunnel.getInputStream()));
      String path = in.text();
      HttpHeaders headers = new DefaultHttpHeaders();
      HEADERS.forEach(name -> headers.set(name, in.text()));
      Response response = Response.text(401, "the login has ended; sign in again");
      if (user != null) {
        Peer peer = new Peer(service, clients, tokens, remote, user);
        tunnel.onAbandon(peer::disconnected);
        response = handler.apply(peer, Request.of("POST", path, headers, in.bytes()));
      }
      Frames.write(
          tunnel.getOutputStream(),
          new Packet()
              .integer(response.status())
              .text(response.type())
              .bytes(response.body())
              .toBytes());
    } catch (IOException | CompletionException e) {
      LOG.log(System.Logger.Level.DEBUG, "A forwarded request ended", e);
    }
  }
}

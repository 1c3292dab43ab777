package dev.varve.server.redis.client;

import dev.varve.server.cluster.SiteStatus;
import dev.varve.server.cluster.Sites;
import java.util.ArrayList;
import java.util.List;

/// Sends the `SITE` commands to any node. Each method returns the resulting status.
///
/// @threads one at a time
/// @lifetime that of its [RemoteCluster]
public final class RemoteSites {
  private final Requests requests;

  RemoteSites(Requests requests) {
    this.requests = requests;
  }

  /// See [Sites#status].
  public SiteStatus status() {
    return requests.json(SiteStatus.class, "SITE", "STATUS");
  }

  /// See [Sites#follow].
  public SiteStatus follow(List<String> peers, boolean discard) {
    List<String> words = new ArrayList<>(List.of("SITE", "FOLLOW"));
    words.addAll(peers);
    if (discard) {
      words.add("DISCARD");
    }
    return requests.json(SiteStatus.class, words.toArray());
  }

  /// See [Sites#switchOver].
  public SiteStatus switchOver() {
    return requests.json(SiteStatus.class, "SITE", "SWITCHOVER");
  }

  /// See [Sites#failOver].
  public SiteStatus failOver() {
    return requests.json(SiteStatus.class, "SITE", "FAILOVER", "FORCE");
  }

  /// See [Sites#detach].
  public SiteStatus detach() {
    return requests.json(SiteStatus.class, "SITE", "DETACH");
  }
}

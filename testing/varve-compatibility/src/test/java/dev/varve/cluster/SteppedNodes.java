package dev.varve.cluster;

import dev.varve.cluster.group.Tuning;
import dev.varve.fs.FileSystem;
import dev.varve.server.config.ServerConfig;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/// Starts nodes that report the steps of their protocols. It is in this package to reach that hook.
@NullMarked
public final class SteppedNodes {
  private SteppedNodes() {}

  /// Starts a node that calls `onStep` on the thread that has reached a step.
  public static ClusterNode start(
      NodeDirectory directory,
      ServerConfig config,
      Tuning tuning,
      FileSystem files,
      Consumer<String> onStep) {
    Environment real = Environment.REAL;
    return ClusterNode.start(
        directory, config, tuning, new Environment(files, real.route(), real.committer(), onStep));
  }
}

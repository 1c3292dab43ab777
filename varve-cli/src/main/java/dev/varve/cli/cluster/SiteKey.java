package dev.varve.cli.cluster;

import dev.varve.cluster.net.ClusterKey;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option that gives a new cluster the key of its future primary.
final class SiteKey {
  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "For a new second site: a copy of the first site's cluster/cluster.key.")
  private @Nullable Path file;

  /// Returns the given key, or a new one.
  ClusterKey get() {
    return file == null ? ClusterKey.generate() : ClusterKey.read(file);
  }
}

package dev.varve.cli.command;

import dev.varve.cluster.NodeDirectory;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/// The directories in which `cluster local` keeps its nodes.
public final class LocalNodes {
  /// The most nodes of a local cluster.
  public static final int MAX = 9;

  private LocalNodes() {}

  /// Returns the directories of the nodes that have been created.
  public static List<Path> existing(Path directory) {
    return IntStream.range(0, MAX)
        .mapToObj(index -> path(directory, index))
        .filter(node -> new NodeDirectory(node).exists())
        .toList();
  }

  /// Returns the directory of a node, counting from 0.
  public static Path path(Path directory, int index) {
    return directory.resolve("node-" + (index + 1));
  }
}

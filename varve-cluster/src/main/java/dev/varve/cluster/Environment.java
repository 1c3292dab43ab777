package dev.varve.cluster;

import dev.varve.cluster.net.Address;
import dev.varve.fs.FileSystem;
import dev.varve.fs.OsFileSystem;
import dev.varve.server.writepath.Committer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// What the fault harness replaces in a node.
///
/// @param route maps a peer's address to the one to connect to
/// @param committer wraps the committer that the server uses
/// @param onStep receives the name of each step of a transaction, migration or switchover
record Environment(
    FileSystem fileSystem,
    UnaryOperator<Address> route,
    UnaryOperator<Committer> committer,
    Consumer<String> onStep) {
  static final Environment REAL =
      new Environment(OsFileSystem.INSTANCE, address -> address, same -> same, _ -> {});
}

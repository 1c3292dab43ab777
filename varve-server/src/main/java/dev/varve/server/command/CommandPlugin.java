package dev.varve.server.command;

import java.util.List;

/// A plugin that adds commands to the server. [java.util.ServiceLoader] finds it with the context
/// class loader of the thread that starts the server.
///
/// A handler runs on the shard's thread, so it must not block. Its writes commit atomically and are
/// replicated. It may use only the keys that its [Keys] declare, since permissions and routing rely
/// on them.
public interface CommandPlugin {
  /// Returns the plugin's name: lower-case letters, digits, `_` and `-`.
  String name();

  /// Returns the commands. Each has the flag `write` or `readonly` if it uses keys.
  List<Command<Handler>> commands();
}

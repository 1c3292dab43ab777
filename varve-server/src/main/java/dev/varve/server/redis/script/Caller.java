package dev.varve.server.redis.script;

import dev.varve.server.command.Args;
import dev.varve.server.reply.Reply;

/// The server's side of a running script. Any exception stops the script; `pcall` cannot catch it.
public interface Caller {
  /// Runs a command. An error that the script may handle is a reply.
  Reply call(Args args, boolean resp3);

  /// Returns whether the user may run a command: 1, 0 or an error.
  Reply permits(Args args);

  /// Called regularly while the script runs.
  void poll();
}

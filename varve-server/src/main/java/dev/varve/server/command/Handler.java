package dev.varve.server.command;

import dev.varve.server.reply.Reply;

/// Evaluates a data command on the shard's thread. The caller has checked arity and permissions.
@FunctionalInterface
public interface Handler {
  /// Returns the reply.
  ///
  /// @throws dev.varve.server.reply.CommandException for an error reply; the caller discards the
  ///   command's writes
  Reply run(Context context, Args args);
}

package dev.varve.server.partition;

import dev.varve.server.cluster.Sharding;
import dev.varve.server.command.Args;
import dev.varve.server.command.Handler;
import dev.varve.server.datatype.KeyListener;
import dev.varve.server.reply.Reply;
import org.jspecify.annotations.Nullable;

/// What a [Partition] needs from its server.
public interface Host extends KeyListener {
  Sharding sharding();

  /// Returns the handler of a data command, or null.
  @Nullable Handler handler(Args args);

  /// Runs `PUBLISH` or `SPUBLISH` in the open batch of shard 0.
  Reply publish(Args args);

  /// Returns the error reply for an exception.
  Reply errorReply(Throwable failure);

  /// Reports that commands which wait for keys may be able to run.
  void keysReleased();
}

package dev.varve.server.redis.partition;

import dev.varve.server.cluster.Sharding;
import dev.varve.server.command.Args;
import dev.varve.server.command.Handler;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.datatype.KeyListener;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.Shard;
import org.jspecify.annotations.Nullable;

/// What a [Partition] needs from its server.
public interface Host {
  Sharding sharding();

  ServerConfig config();

  /// Returns the handler of a data command, or null.
  @Nullable Handler handler(Args args);

  /// Runs `PUBLISH` or `SPUBLISH` in the open batch of shard 0.
  Reply publish(Args args);

  /// Returns the error reply for an exception.
  Reply errorReply(Throwable failure);

  /// Reports that commands which wait for keys may be able to run.
  void keysReleased();

  /// Returns the receiver of the changes to a shard's keys.
  KeyListener listener(Shard shard);

  /// Evicts keys from a shard that this node leads, if it exceeds `maxmemory`.
  void makeRoom(Partition partition);

  /// Precedes a command of a transaction across shards.
  ///
  /// @throws dev.varve.server.reply.CommandException if the shard is too full for it
  void admit(Partition partition, Args args);

  /// Returns whether a command can add data, so that a full disk rejects it.
  default boolean canAddData(Args args) {
    return true;
  }

  /// Reports that a shard has given up slots.
  void slotsMoved();
}

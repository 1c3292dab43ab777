package dev.varve.server.redis.migration;

import dev.varve.server.command.Args;
import dev.varve.server.datatype.Databases;
import dev.varve.server.redis.migration.Bookmarks.Position;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.Shard;

/// Applies the commands of one connection to the source, even if they exceed a batch.
///
/// Such a command or transaction is committed in parts, within one task, so that no client sees
/// half of it. The stored position is partial meanwhile, so a crash leads to a new snapshot.
///
/// @threads the shard's thread only
final class Applier {
  private final Shard shard;
  private final Databases databases;
  private final Bookmarks bookmarks;
  private final SourceLink.Destination destination;

  /// The end of the last whole command or transaction.
  private Position whole;

  /// Whether anything has been applied since `whole`, and whether any of that was submitted.
  private boolean begun;

  private boolean split;

  Applier(
      Shard shard,
      Databases databases,
      Bookmarks bookmarks,
      SourceLink.Destination destination,
      Position start) {
    this.shard = shard;
    this.databases = databases;
    this.bookmarks = bookmarks;
    this.destination = destination;
    whole = start;
  }

  /// @throws TooLargeException if only a new snapshot can bring the command's effect
  void apply(int database, Args command) {
    try {
      var _ = run(database, command);
    } catch (TooLargeException _) {
      submit();
      try {
        var _ = run(database, command);
      } catch (TooLargeException e) {
        if (!new Steps(databases, database, each -> run(database, each), this::submit)
            .apply(command)) {
          throw e;
        }
      }
    }
  }

  private Reply run(int database, Args command) {
    Reply reply = destination.apply(database, command);
    begun = true;
    return reply;
  }

  /// Notes that a command outside a transaction, or a transaction, has ended.
  void reached(Position position) {
    whole = position;
    begun = false;
    if (split) {
      submit();
    }
  }

  private void submit() {
    long discards = shard.view().discards();
    split = begun;
    bookmarks.setPosition(begun ? whole.at(Position.PARTIAL, 0, 0) : whole);
    shard.submit();
    if (shard.view().discards() != discards) {
      throw new IllegalStateException("the store rejected a write", shard.lastRejection());
    }
  }
}

package dev.varve.server.login;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// The server's list of clients, which `CLIENT LIST` shows and `CLIENT KILL` and `ACL DELUSER` act
/// on. A client of the PostgreSQL or HTTP port may exceed `max-clients` by that port's reserve.
///
/// @threads safe
public interface Clients {
  /// Adds a client whose statements run outside the shard.
  ///
  /// @param stop asks the connection to close after its current reply; must not block
  /// @param abort closes it at once; must not block
  /// @throws dev.varve.server.reply.CommandException if there are too many clients
  ListedClient list(
      InetSocketAddress remote, InetSocketAddress local, Runnable stop, Runnable abort);

  /// Adds a client that runs commands, as a user who has logged in before or else as `default`.
  ///
  /// @throws dev.varve.server.reply.CommandException if there are too many clients
  CommandSession openCommands(InetSocketAddress remote, @Nullable Identity identity);
}

package dev.varve.server.redis.session;

import dev.varve.server.login.Identity;
import org.jspecify.annotations.Nullable;

/// The connection behind a [ClientSession].
///
/// @threads called on any thread; must not block
public interface Transport {
  /// Sends replies in call order, then calls [ClientSession#written].
  void send(Output output);

  /// Continues reading and evaluating, once other connections have had their turn.
  void resumeInput();

  /// Closes the connection, dropping unsent output.
  void abort();

  /// Returns whether an output may hold part of a reply.
  default boolean takesPages() {
    return false;
  }

  /// Returns the user as whom the session starts, if the client has logged in before.
  default @Nullable Identity identity() {
    return null;
  }
}

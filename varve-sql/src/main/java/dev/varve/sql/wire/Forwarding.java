package dev.varve.sql.wire;

import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.util.List;

/// Follows a connection's messages, so that its session can move to another node.
public interface Forwarding {
  /// For a session that never moves.
  Forwarding NONE = new Forwarding() {};

  /// Notes a message before any of its fields is read.
  default void received(char type) {}

  /// Notes that a statement at this offset of a Query message is about to run.
  default void startStatement(int offset) {}

  /// Notes that the current message has created a statement.
  default void parsed(String name) {}

  /// Notes that a statement was closed.
  default void forget(String name) {}

  /// Returns the messages that create the portal of the current Bind message.
  default List<byte[]> bound(String statement) {
    return List.of();
  }

  /// Moves the session if the error calls for that, and returns whether it has moved.
  ///
  /// @param text that of the current Query message
  default boolean attempt(SqlException error, String text, Backend backend) throws IOException {
    return false;
  }

  /// Runs between two requests, and returns whether the session has moved meanwhile.
  default boolean awaitClient(ClientInput input, Backend backend) throws IOException {
    return false;
  }
}

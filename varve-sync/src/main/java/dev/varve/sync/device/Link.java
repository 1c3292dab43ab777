package dev.varve.sync.device;

import java.sql.SQLException;

/// A device's way to its base.
public interface Link extends AutoCloseable {
  /// Passes a message to `sync_receive`, after connecting if necessary, and returns the reply.
  byte[] call(byte[] message) throws SQLException;

  /// Drops the connection.
  void disconnect();

  /// Ends a running call and makes later ones fail. Any thread may call it.
  @Override
  void close();
}

package dev.varve.server.command;

import dev.varve.server.datatype.Database;
import dev.varve.server.datatype.Databases;
import java.util.List;

/// What a data command needs from the shard and the client's connection.
public interface Context {
  /// Returns the shard's databases, on which [Databases#begin] was called for this command.
  Databases databases();

  /// Returns the index of the client's selected database.
  int selected();

  /// Returns whether the client uses RESP3, in which some replies are nested differently.
  boolean resp3();

  /// Returns whether the user may read every key, as the patterns of `SORT` require.
  boolean mayReadAllKeys();

  /// Asks to suspend the client instead of sending the reply that the handler then returns. Where
  /// blocking is not allowed, as in `MULTI`, this does nothing and that reply is sent.
  ///
  /// When one of `keys` changes, the command runs again with `retry` as its arguments. If it blocks
  /// again, it keeps its first deadline and its place in the queue. A timeout sends a null array.
  ///
  /// @param timeoutMillis 0 to wait without limit
  void block(List<byte[]> keys, long timeoutMillis, Args retry);

  /// Returns whether this is a repeated run of a blocked command.
  boolean isRetry();

  /// Returns whether the command comes from the server that this one follows.
  default boolean isFromSource() {
    return false;
  }

  /// Returns whether the command comes from a followed server that is Valkey.
  default boolean isFromValkey() {
    return false;
  }

  /// Returns whether a script called the command.
  default boolean inScript() {
    return false;
  }

  /// Returns the number of entries in whose multiples a stream is trimmed with `~`.
  default long streamTrimUnit() {
    return 100;
  }

  /// Returns the client's selected database.
  default Database db() {
    return databases().get(selected());
  }
}

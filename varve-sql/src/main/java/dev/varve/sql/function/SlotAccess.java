package dev.varve.sql.function;

import java.util.Iterator;
import java.util.Map;

/// The replication slots, as a statement's functions reach them. Positions are LSNs.
public interface SlotAccess {
  /// A message of an output plugin.
  record Message(long position, long transaction, byte[] data) {}

  /// A request for changes. It ends with the transaction that reaches either limit.
  ///
  /// @param consumes whether the slot advances when the last message has been read
  record Request(
      String slot,
      long lastPosition,
      long messages,
      Map<String, String> options,
      boolean binary,
      boolean consumes) {}

  /// Returns the end of the log.
  long position();

  /// Creates a slot, and returns its position.
  long create(String name, String plugin, boolean temporary, boolean failover);

  /// Drops a slot that no other session uses.
  void drop(String name);

  /// Skips changes, and returns the slot's new position.
  long advance(String name, long position);

  /// Reads changes.
  Iterator<Message> read(Request request);

  /// Adds an application's message to the log, with the transaction or at once.
  void emit(boolean transactional, String prefix, byte[] content);
}

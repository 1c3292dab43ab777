package dev.varve.server.datatype;

/// Receives changes as commands make them, for `WATCH` and blocked clients.
public interface KeyListener {
  /// Reports that a key was written or deleted, or was removed after it expired.
  void changed(int db, byte[] key);

  /// Reports that a database was flushed or swapped.
  void replaced(int db);
}

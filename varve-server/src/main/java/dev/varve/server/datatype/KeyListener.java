package dev.varve.server.datatype;

/// Receives changes as commands make them, for `WATCH`, blocked clients and notifications. A change
/// may be undone afterwards.
public interface KeyListener {
  /// Ignores all changes.
  KeyListener NONE =
      new KeyListener() {
        @Override
        public void changed(int db, byte[] key) {}

        @Override
        public void replaced(int db) {}
      };

  /// Reports that a key was written or deleted, or was removed after it expired.
  void changed(int db, byte[] key);

  /// Reports that a database was flushed or swapped.
  void replaced(int db);

  /// Returns whether events of a class are to be passed to [#announced].
  default boolean wants(EventClass type) {
    return false;
  }

  /// Reports a keyspace event.
  default void announced(KeyEvent event) {}

  /// Reports a flush of a database that was empty already.
  default void flushedEmpty() {}
}

package dev.varve.server.datatype;

/// Receives the keys that one command looks up, for statistics and eviction.
@FunctionalInterface
public interface AccessListener {
  /// Reports a lookup. The key need not exist.
  void accessed(byte[] key, Entry entry, long now);
}

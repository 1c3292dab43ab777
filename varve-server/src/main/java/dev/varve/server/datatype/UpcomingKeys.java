package dev.varve.server.datatype;

/// The keys that a pipeline is about to read. Their records are loaded together, and their stored
/// forms are kept so that each is computed once.
final class UpcomingKeys {
  private byte[][] keys = {};
  private byte[][] stored = {};
  private int generation;
  private int next;

  /// Takes over `upcoming`.
  void set(Database database, byte[][] upcoming, int count) {
    byte[][] converted = new byte[count][];
    for (int i = 0; i < count; i++) {
      converted[i] = database.storedKey(upcoming[i]);
    }
    keys = upcoming;
    stored = converted;
    generation = database.generation();
    next = 0;
    database.storage().keys.prefetch(converted, count);
  }

  byte[] storedKey(Database database, byte[] key) {
    return next < stored.length && keys[next] == key && generation == database.generation()
        ? stored[next++]
        : database.storedKey(key);
  }
}

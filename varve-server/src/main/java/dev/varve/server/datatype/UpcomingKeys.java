package dev.varve.server.datatype;

/// The keys that a pipeline is about to read. Their records are loaded together, and their stored
/// forms are kept so that each is computed once.
final class UpcomingKeys {
  private final byte[][] keys = new byte[Database.PREFETCH_MAX][];
  private final byte[][] stored = new byte[Database.PREFETCH_MAX][];
  private int generation;
  private int next;
  private int count;

  void set(Database database, byte[][] upcoming, int upcomingCount) {
    for (int i = 0; i < upcomingCount; i++) {
      keys[i] = upcoming[i];
      stored[i] = database.storedKey(upcoming[i]);
    }
    generation = database.generation();
    next = 0;
    count = upcomingCount;
    database.storage().keys.prefetch(stored, count);
  }

  byte[] storedKey(Database database, byte[] key) {
    return next < count && keys[next] == key && generation == database.generation()
        ? stored[next++]
        : database.storedKey(key);
  }
}

package dev.varve.server.datatype;

import java.util.Arrays;

/// A key in a numbered database. It is comparable so that hash collisions stay cheap.
public record DatabaseKey(int database, byte[] key) implements Comparable<DatabaseKey> {
  /// Heap bytes of registering a session under a key or channel, besides the name.
  public static final int OVERHEAD = 320;

  public long heapBytes() {
    return OVERHEAD + (long) key.length;
  }

  public boolean existsIn(Databases databases) {
    return databases.get(database).exists(key);
  }

  @Override
  public int compareTo(DatabaseKey other) {
    return database == other.database
        ? Arrays.compare(key, other.key)
        : Integer.compare(database, other.database);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof DatabaseKey that && compareTo(that) == 0;
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(key) + database;
  }
}

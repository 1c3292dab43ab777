package dev.varve.search.index;

import dev.varve.search.Sql;

/// Reads the stored manifest of an index.
public final class Manifests {
  private Manifests() {}

  private static Manifest of(Sql sql, String index) {
    return Manifest.decode(sql.stored().get(sql.keys(index, 1).from()));
  }

  public static boolean isObsolete(Sql sql, String index) {
    return of(sql, index).isObsolete();
  }

  /// Returns the number of blocks that its files have.
  public static long blocks(Sql sql, String index) {
    return of(sql, index).files().values().stream().mapToLong(Manifest.File::blocks).sum();
  }
}

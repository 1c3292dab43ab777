package dev.varve.sql.function;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.SplittableRandom;

/// The test behind `TABLESAMPLE`.
final class Sampling {
  private Sampling() {}

  static void addTo(Builtins table) {
    table.add(
        "is_in_sample(bytea, double, double) boolean",
        Sampling::includes,
        ScalarFunction.Trait.ACCEPTS_NULL);
  }

  /// Takes a row key, a percentage and a seed.
  private static boolean includes(Arguments a) {
    if (!(a.values()[1] instanceof Double percent) || !(percent >= 0 && percent <= 100)) {
      throw new SqlException(
          SqlState.INVALID_TABLESAMPLE_ARGUMENT, "the sample percentage must be between 0 and 100");
    }
    if (!(a.values()[2] instanceof Double seed)) {
      throw new SqlException(
          SqlState.INVALID_TABLESAMPLE_REPEAT, "the seed of REPEATABLE must not be null");
    }
    long hash = new SplittableRandom(Double.doubleToLongBits(seed)).nextLong();
    for (byte part : a.values()[0] instanceof byte[] key ? key : new byte[0]) {
      hash = (hash ^ part) * 0x9E3779B97F4A7C15L;
      hash ^= hash >>> 32;
    }
    return new SplittableRandom(hash).nextDouble() * 100 < percent;
  }
}

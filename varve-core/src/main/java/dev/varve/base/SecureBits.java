package dev.varve.base;

import java.security.SecureRandom;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// The random bits of the system. They take long to load, so that is left until somebody needs one.
///
/// @threads safe
final class SecureBits implements RandomSource {
  static final SecureBits INSTANCE = new SecureBits();

  private volatile @Nullable SecureRandom random;

  private SecureBits() {}

  @Override
  public long nextLong() {
    SecureRandom known = random;
    if (known == null) {
      random = known = new SecureRandom();
    }
    return known.nextLong();
  }

  @Override
  public RandomSource predictable() {
    return () -> ThreadLocalRandom.current().nextLong();
  }
}

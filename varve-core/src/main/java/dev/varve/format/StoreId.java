package dev.varve.format;

import dev.varve.base.Bytes;
import dev.varve.base.Checksum;
import dev.varve.base.RandomSource;
import dev.varve.crypto.FileCipher;
import dev.varve.crypto.StoreCipher;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The identity of a store, drawn when it is made, so that a file of one store is never taken for
/// one of another.
///
/// @param high the first eight bytes
/// @param low the other eight
/// @param cipher encrypts the store's files; it takes no part in comparisons
public record StoreId(long high, long low, StoreCipher cipher) {
  /// Creates the identity of a store that is not encrypted.
  public StoreId(long high, long low) {
    this(high, low, StoreCipher.NONE);
  }

  /// Returns the same identity with another cipher.
  public StoreId with(StoreCipher other) {
    return new StoreId(high, low, other);
  }

  /// Returns a cipher for one of the store's files, or null if the store is not encrypted.
  public @Nullable FileCipher cipherFor(FileKind kind, int scope, long number) {
    return cipher.forFile(kind.code(), scope, number);
  }

  /// Draws an identity.
  public static StoreId draw(RandomSource random) {
    return new StoreId(random.nextLong(), random.nextLong());
  }

  /// What every checksum of the store's records is XORed with, so that records of another store
  /// never check out.
  public int salt() {
    byte[] bytes = new byte[2 * Long.BYTES];
    Bytes.putLong(bytes, 0, high);
    Bytes.putLong(bytes, Long.BYTES, low);
    return Checksum.of(bytes);
  }

  // What a record has by itself is made when it is first called, and that takes long: every opening
  // compares identities.

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof StoreId(long otherHigh, long otherLow, _)
        && otherHigh == high
        && otherLow == low;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(high ^ low);
  }

  @Override
  public String toString() {
    return new UUID(high, low).toString();
  }
}

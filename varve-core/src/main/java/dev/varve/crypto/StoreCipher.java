package dev.varve.crypto;

import dev.varve.base.Hkdf;
import dev.varve.base.RandomSource;
import dev.varve.kv.EncryptionKey;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The data key of a store or export, from which the keys of its files are derived.
///
/// @threads immutable
public final class StoreCipher {
  /// For data that is not encrypted.
  public static final StoreCipher NONE = new StoreCipher(null, () -> 0);

  /// For encrypted data whose key is unknown. It can neither encrypt nor decrypt.
  public static final StoreCipher LOCKED = new StoreCipher(null, () -> 0);

  private final byte @Nullable [] key;
  private final RandomSource random;

  private StoreCipher(byte @Nullable [] key, RandomSource random) {
    this.key = key;
    this.random = random;
  }

  /// Returns the cipher of a key. `random` supplies the salts of file keys.
  public static StoreCipher of(byte[] key, RandomSource random) {
    return new StoreCipher(key.clone(), random);
  }

  /// Generates a data key.
  public static StoreCipher generate(RandomSource random) {
    return new StoreCipher(random.nextBytes(EncryptionKey.BYTES), random);
  }

  /// Returns whether the data is encrypted.
  public boolean isOn() {
    return this != NONE;
  }

  /// Returns how many bytes encryption adds to each unit.
  public int overhead() {
    return isOn() ? FileCipher.OVERHEAD : 0;
  }

  /// Returns a cipher for the units of one file, or null if the data is not encrypted. The
  /// arguments identify the file and are authenticated with each unit.
  public @Nullable FileCipher forFile(int kind, int scope, long number) {
    return isOn() ? new FileCipher(this, kind, scope, number) : null;
  }

  /// Returns this data key encrypted with a master key, bound to the identity `high`, `low`.
  public byte[] wrap(EncryptionKey master, long high, long low) {
    byte[] wrapped = new byte[EncryptionKey.BYTES + FileCipher.OVERHEAD];
    wrapper(master, high, random).encrypt(low, 0, key(), 0, EncryptionKey.BYTES, wrapped, 0);
    return wrapped;
  }

  /// Reverses [#wrap]. Returns null if the bytes or the master key are wrong.
  public static @Nullable StoreCipher unwrap(
      byte[] wrapped, EncryptionKey master, long high, long low, RandomSource random) {
    byte[] key = new byte[EncryptionKey.BYTES];
    return wrapper(master, high, random).decrypt(low, 0, wrapped, 0, wrapped.length, key, 0)
        ? new StoreCipher(key, random)
        : null;
  }

  private static FileCipher wrapper(EncryptionKey master, long high, RandomSource random) {
    return new FileCipher(of(master.bytes(), random), 0, 0, high);
  }

  byte[] newSalt() {
    return random.nextBytes(FileCipher.SALT_BYTES);
  }

  SecretKey fileKey(byte[] salt) {
    return new SecretKeySpec(Hkdf.expand(key(), "varve file key", salt), "AES");
  }

  private byte[] key() {
    if (key == null) {
      throw new IllegalStateException("the data key is not available");
    }
    return key;
  }
}

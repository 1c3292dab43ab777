package dev.varve.kv;

import dev.varve.base.Hkdf;
import dev.varve.base.RandomSource;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// A 256-bit master key. [#toString] shows only its [#id].
///
/// @threads immutable
public final class EncryptionKey implements KeyProvider {
  /// The length of a key.
  public static final int BYTES = 32;

  private static final int ID_BYTES = 8;

  private final byte[] bytes;
  private final String id;

  private EncryptionKey(byte[] bytes) {
    this.bytes = bytes;
    this.id = HexFormat.of().formatHex(Hkdf.expand(bytes, "varve key id"), 0, ID_BYTES);
  }

  /// Generates a key with the system's secure random source.
  public static EncryptionKey generate() {
    return new EncryptionKey(RandomSource.secure().nextBytes(BYTES));
  }

  /// Returns the key with these bytes, which must be random and not a password.
  ///
  /// @throws UsageException if the length is not [#BYTES]
  public static EncryptionKey of(byte[] bytes) {
    if (bytes.length != BYTES) {
      throw new UsageException("a key has " + BYTES + " bytes, not " + bytes.length);
    }
    return new EncryptionKey(bytes.clone());
  }

  /// Parses 64 hexadecimal digits. Surrounding white space is ignored.
  ///
  /// @throws UsageException if the text is anything else; the message does not repeat it
  public static EncryptionKey fromHex(String text) {
    String digits = text.strip();
    if (digits.length() != 2 * BYTES || !digits.chars().allMatch(HexFormat::isHexDigit)) {
      throw new UsageException("a key is " + 2 * BYTES + " hexadecimal digits");
    }
    return new EncryptionKey(HexFormat.of().parseHex(digits));
  }

  /// Returns 16 hexadecimal digits that identify the key without revealing it.
  public String id() {
    return id;
  }

  /// Returns a copy of the secret bytes.
  public byte[] bytes() {
    return bytes.clone();
  }

  @Override
  public EncryptionKey currentKey() {
    return this;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof EncryptionKey key && MessageDigest.isEqual(bytes, key.bytes);
  }

  @Override
  public int hashCode() {
    return id.hashCode();
  }

  @Override
  public String toString() {
    return "key " + id;
  }
}

package dev.varve.format;

import dev.varve.base.Bytes;
import dev.varve.base.Checksum;
import dev.varve.base.RandomSource;
import dev.varve.crypto.FileCipher;
import dev.varve.crypto.StoreCipher;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EncryptionKeyException;
import dev.varve.kv.KeyProvider;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A data key, encrypted with a master key; `docs/format/encryption.md` has the bytes.
///
/// @threads immutable
public final class WrappedKey {
  private static final int MASTER_ID = Envelope.SIZE;
  private static final int UNIT = MASTER_ID + Long.BYTES;
  private static final int CHECKSUM = UNIT + EncryptionKey.BYTES + FileCipher.OVERHEAD;

  /// Its length in bytes.
  public static final int SIZE = CHECKSUM + Integer.BYTES;

  private final Path file;
  private final Envelope envelope;
  private final byte[] bytes;

  private WrappedKey(Path file, Envelope envelope, byte[] bytes) {
    this.file = file;
    this.envelope = envelope;
    this.bytes = bytes;
  }

  /// Returns an envelope followed by the data key of its store, encrypted with `master`.
  public static byte[] encode(Envelope envelope, EncryptionKey master) {
    byte[] bytes = new byte[SIZE];
    envelope.write(bytes);
    Bytes.putLong(bytes, MASTER_ID, Long.reverseBytes(HexFormat.fromHexDigitsToLong(master.id())));
    StoreId store = envelope.store();
    byte[] unit = store.cipher().wrap(master, store.high(), store.low());
    System.arraycopy(unit, 0, bytes, UNIT, unit.length);
    Bytes.putInt(bytes, CHECKSUM, Checksum.of(bytes, 0, CHECKSUM));
    return bytes;
  }

  /// Reads the first [#SIZE] bytes.
  ///
  /// @throws CorruptionException if they are corrupt, too few or of another kind of file
  public static WrappedKey decode(Path file, byte[] bytes, FileKind kind) {
    Envelope envelope = Envelope.read(file, bytes);
    Envelope _ = envelope.require(file, kind, envelope.store(), 0, envelope.number());
    if (bytes.length < SIZE || Bytes.getInt(bytes, CHECKSUM) != Checksum.of(bytes, 0, CHECKSUM)) {
      throw new CorruptionException(file, MASTER_ID, "an encrypted data key", "invalid bytes");
    }
    return new WrappedKey(file, envelope, Arrays.copyOf(bytes, SIZE));
  }

  public Envelope envelope() {
    return envelope;
  }

  /// Returns the [EncryptionKey#id] of the master key.
  public String masterId() {
    return HexFormat.of().formatHex(bytes, MASTER_ID, UNIT);
  }

  /// Returns the store's identity with its data key.
  ///
  /// @param what the encrypted data, for messages: `the store in DIR`
  /// @throws EncryptionKeyException if `keys` is null or lacks the master key
  /// @throws CorruptionException if the right key does not decrypt it
  public StoreId unlock(@Nullable KeyProvider keys, String what, RandomSource random) {
    String needs = what + " is encrypted with key " + masterId();
    if (keys == null) {
      throw new EncryptionKeyException(
          file,
          needs
              + ", and no key was given. Nothing was changed; give the key with --key-file or"
              + " StoreBuilder.key");
    }
    Optional<EncryptionKey> found =
        ask(file, () -> keys.findKey(masterId()).filter(key -> key.id().equals(masterId())));
    if (found.isEmpty()) {
      throw new EncryptionKeyException(
          file,
          needs
              + ", but the given key is "
              + ask(file, () -> keys.currentKey().id())
              + ". Nothing was changed; give the right key");
    }
    StoreId store = envelope.store();
    byte[] unit = Arrays.copyOfRange(bytes, UNIT, CHECKSUM);
    StoreCipher cipher = StoreCipher.unwrap(unit, found.get(), store.high(), store.low(), random);
    if (cipher == null) {
      throw CorruptionException.notAuthentic(file, UNIT);
    }
    return store.with(cipher);
  }

  /// Returns the provider's current key, after checking that the provider can find it again.
  ///
  /// @param file what the key is for
  /// @throws EncryptionKeyException if it cannot, or if it fails
  public static EncryptionKey currentKey(KeyProvider keys, Path file) {
    return ask(
        file,
        () -> {
          EncryptionKey key = keys.currentKey();
          if (!keys.findKey(key.id()).equals(Optional.of(key))) {
            throw new IllegalStateException("it does not find its own current " + key);
          }
          return key;
        });
  }

  private static <T> T ask(Path file, Supplier<T> call) {
    try {
      return call.get();
    } catch (EncryptionKeyException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new EncryptionKeyException(
          file, "the key provider failed: " + e.getMessage() + ". Nothing was changed", e);
    }
  }
}

package dev.varve.kv;

import java.util.Optional;

/// Supplies the master keys of encrypted stores. An [EncryptionKey] is a provider of itself.
///
/// A store calls its provider when it is created, opened, exported or its key is rotated, never on
/// the read or write path. An exception from the provider is reported as the cause of an
/// [EncryptionKeyException].
///
/// @threads safe
@FunctionalInterface
public interface KeyProvider {
  /// Returns the key for new stores, exports and rotations.
  EncryptionKey currentKey();

  /// Returns the key with this [EncryptionKey#id], if the provider has it. To support rotation,
  /// override this method so that it also finds earlier keys.
  default Optional<EncryptionKey> findKey(String id) {
    return Optional.of(currentKey()).filter(key -> key.id().equals(id));
  }
}

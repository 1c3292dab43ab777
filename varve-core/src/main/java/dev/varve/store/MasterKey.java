package dev.varve.store;

import dev.varve.format.DataKeyFile;
import dev.varve.format.StoreFileName;
import dev.varve.format.WrappedKey;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import dev.varve.store.commit.StoreCore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The key provider of an open store, and rotation of its master key.
///
/// @threads safe
final class MasterKey {
  private final StoreCore store;
  private volatile @Nullable KeyProvider provider;

  MasterKey(StoreCore store) {
    this.store = store;
    this.provider = store.environment().keys();
  }

  @Nullable KeyProvider provider() {
    return provider;
  }

  Optional<String> id() {
    store.pipeline().requireOpen();
    if (provider == null) {
      return Optional.empty();
    }
    Path path = store.directory().resolve(StoreFileName.DATA_KEY);
    try {
      return Optional.of(
          DataKeyFile.decode(path, DataKeyFile.bytes(store.fileSystem(), path)).masterId());
    } catch (IOException e) {
      throw new StoreIoException(path + " cannot be read", e);
    }
  }

  /// Encrypts the data key with the current key of `next`, or else of the store's provider.
  synchronized String rotate(@Nullable KeyProvider next) {
    store.pipeline().requireUsable();
    KeyProvider current = provider;
    if (current == null) {
      throw new UsageException(
          "the store in "
              + store.directory()
              + " is not encrypted, so it has no key to rotate; encrypt it with varve encrypt");
    }
    KeyProvider keys = next == null ? current : next;
    EncryptionKey master = WrappedKey.currentKey(keys, store.directory());
    byte[] content = DataKeyFile.encode(store.id(), master, store.clock().wallMillis());
    try {
      // A concurrent flush would delete the temporary file as a leftover.
      provider =
          store
              .flusher()
              .whileStill(
                  _ -> {
                    store.pipeline().requireUsable();
                    DataKeyFile.write(store.fileSystem(), store.directory(), content);
                    return keys;
                  });
    } catch (IOException e) {
      throw new StoreIoException(
          "the key of the store in "
              + store.directory()
              + " may or may not have been rotated. Keep both keys and try again",
          e);
    }
    return master.id();
  }
}

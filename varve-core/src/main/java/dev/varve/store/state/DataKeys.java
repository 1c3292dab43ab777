package dev.varve.store.state;

import dev.varve.base.RandomSource;
import dev.varve.crypto.StoreCipher;
import dev.varve.format.DataKeyFile;
import dev.varve.format.Envelope;
import dev.varve.format.StoreFileName;
import dev.varve.format.StoreId;
import dev.varve.format.WrappedKey;
import dev.varve.fs.FileSystem;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EncryptionKeyException;
import dev.varve.kv.KeyProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Unlocks or creates the data key of the store in one directory. It remembers its results, so that
/// a caller can check the key before it takes the directory's lock, which writes to `LOCK`, and use
/// it afterwards without asking the provider again.
///
/// @threads one at a time
public final class DataKeys {
  private final StoreEnvironment environment;
  private final FileSystem fs;
  private final Path directory;
  private final Path path;

  private byte[] unlockedBytes = {};
  private String unlockedWith = "";
  private StoreCipher unlocked = StoreCipher.NONE;
  private @Nullable EncryptionKey master;

  public DataKeys(StoreEnvironment environment, Path directory) {
    this.environment = environment;
    this.fs = environment.fileSystem();
    this.directory = directory;
    this.path = directory.resolve(StoreFileName.DATA_KEY);
  }

  /// Returns the cipher of an existing store.
  ///
  /// @throws EncryptionKeyException if the key is missing, wrong or not needed
  /// @throws CorruptionException if the catalog's envelope or the data key is corrupt
  /// @throws IOException if an I/O error occurs
  public StoreCipher unlock() throws IOException {
    Path catalog = directory.resolve(StoreFileName.CATALOG);
    StoreId store = Envelope.read(catalog, Envelope.head(fs, catalog)).store();
    if (!store.cipher().isOn()) {
      return notEncrypted();
    }
    Path staged = StagedFiles.staged(path);
    Path file = fs.exists(staged) && StagedFiles.belongsTo(fs, staged, store) ? staged : path;
    byte[] bytes = DataKeyFile.bytes(fs, file);
    WrappedKey key = DataKeyFile.decode(file, bytes);
    Envelope _ = key.envelope().require(file, key.envelope().kind(), store, 0, 0);
    if (!Arrays.equals(bytes, unlockedBytes)) {
      unlocked = unlock(key).cipher();
      unlockedBytes = bytes;
      unlockedWith = key.masterId();
    }
    return unlocked;
  }

  /// Returns the id of the master key that [#unlock()] used.
  public String unlockedWith() {
    return unlockedWith;
  }

  /// Returns the identity and data key that `key` holds.
  ///
  /// @throws EncryptionKeyException if the master key is missing or wrong
  public StoreId unlock(WrappedKey key) {
    return key.unlock(environment.keys(), "the store in " + directory, environment.random());
  }

  /// Returns the cipher for a store that is not encrypted.
  ///
  /// @throws EncryptionKeyException if a key was given, since the caller expects encryption
  public StoreCipher notEncrypted() {
    if (environment.keys() != null) {
      throw new EncryptionKeyException(
          directory,
          "a key was given, but the store in "
              + directory
              + " is not encrypted. Nothing was changed; open it without a key, or encrypt it with"
              + " varve encrypt or StoreBuilder.encrypt");
    }
    return StoreCipher.NONE;
  }

  /// Returns the provider's current key, or null without a provider.
  ///
  /// @throws EncryptionKeyException if the provider fails
  public @Nullable EncryptionKey masterKey() {
    KeyProvider keys = environment.keys();
    if (master == null && keys != null) {
      master = WrappedKey.currentKey(keys, directory);
    }
    return master;
  }

  /// Returns the identity of a new store. With a master key, it first stores a new data key.
  ///
  /// @throws IOException if an I/O error occurs
  public StoreId create() throws IOException {
    RandomSource random = environment.random();
    boolean unseen = environment.ephemeral() && environment.keys() == null;
    StoreId plain = StoreId.draw(unseen ? random.predictable() : random);
    EncryptionKey key = masterKey();
    if (key == null) {
      return plain;
    }
    StoreId store = plain.with(StoreCipher.generate(environment.random()));
    DataKeyFile.write(
        fs, directory, DataKeyFile.encode(store, key, environment.clock().wallMillis()));
    return store;
  }
}

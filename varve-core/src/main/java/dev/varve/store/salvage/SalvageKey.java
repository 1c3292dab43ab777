package dev.varve.store.salvage;

import dev.varve.crypto.StoreCipher;
import dev.varve.format.DataKeyFile;
import dev.varve.format.Envelope;
import dev.varve.format.StoreFileName;
import dev.varve.format.StoreId;
import dev.varve.format.WrappedKey;
import dev.varve.fs.FileSystem;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.FormatException;
import dev.varve.store.state.DataKeys;
import dev.varve.store.state.StagedFiles;
import dev.varve.store.state.StoreEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Finds the data key of a corrupt store.
///
/// @threads stateless
final class SalvageKey {
  private SalvageKey() {}

  /// Returns the store's cipher. One valid copy of the data key is enough.
  ///
  /// @throws dev.varve.kv.EncryptionKeyException if the key is missing, wrong or not needed
  /// @throws FormatException if the store is encrypted and its data key is lost
  /// @throws IOException if an I/O error occurs
  static StoreCipher unlock(StoreEnvironment environment, Path from) throws IOException {
    FileSystem fs = environment.fileSystem();
    requireSettled(fs, from);
    DataKeys keys = new DataKeys(environment, from);
    StoreId store = anyIdentity(fs, from);
    WrappedKey key = DataKeyFile.anyCopy(fs, from.resolve(StoreFileName.DATA_KEY));
    if (key != null && (store == null || store.equals(key.envelope().store()))) {
      return keys.unlock(key).cipher();
    }
    if (store != null && store.cipher().isOn()) {
      throw new FormatException(
          from,
          "the store in "
              + from
              + " is encrypted, and its file DATAKEY is missing or corrupt. Nothing can be read"
              + " without it; copy DATAKEY from a checkpoint or a restored backup of this store");
    }
    return keys.notEncrypted();
  }

  private static void requireSettled(FileSystem fs, Path from) throws IOException {
    try {
      if (!StagedFiles.among(fs.list(from)).isEmpty()
          && fs.exists(from.resolve(StoreFileName.CATALOG))
          && StagedFiles.isCommitted(fs, from)) {
        throw new FormatException(
            from, "the encryption of " + from + " was interrupted; run varve encrypt again first");
      }
    } catch (CorruptionException _) {
      // Without a catalog, salvage uses the files that are not staged.
    }
  }

  /** Returns the identity in the first valid envelope; the catalog sorts first. */
  private static @Nullable StoreId anyIdentity(FileSystem fs, Path from) throws IOException {
    for (String name : fs.list(from)) {
      switch (StoreFileName.parse(name)) {
        case StoreFileName.Lock _,
            StoreFileName.DataKey _,
            StoreFileName.Temporary _,
            StoreFileName.Foreign _ -> {}
        default -> {
          byte[] head = Envelope.head(fs, from.resolve(name));
          if (head.length == Envelope.SIZE && Envelope.isSound(head)) {
            return Envelope.read(from.resolve(name), head).store();
          }
        }
      }
    }
    return null;
  }
}

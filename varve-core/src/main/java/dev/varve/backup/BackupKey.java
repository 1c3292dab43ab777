package dev.varve.backup;

import dev.varve.base.RandomSource;
import dev.varve.format.DataKeyFile;
import dev.varve.format.StoreFileName;
import dev.varve.format.StoreId;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.EncryptionKeyException;
import dev.varve.kv.KeyProvider;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The data key for a restore. All backups of a store hold the same data key, so after a rotation
/// the new master key restores earlier backups too, once a backup was made with it.
///
/// @param store the store's identity, with its data key
/// @param file the data key file that the master key opens; null if the store is not encrypted
record BackupKey(StoreId store, @Nullable BackupFile file) {
  /// Tries the data keys of later backups first, newest first, then that of `wanted`.
  ///
  /// @throws EncryptionKeyException if the key is missing, wrong or not needed
  /// @throws IOException if an I/O error occurs
  static BackupKey unlock(
      BackupDirectory directory, BackupManifest wanted, @Nullable KeyProvider keys)
      throws IOException {
    StoreId store = wanted.envelope().store();
    if (!store.cipher().isOn()) {
      if (keys != null) {
        throw new EncryptionKeyException(
            directory.path(),
            "a key was given, but the backups in "
                + directory.path()
                + " are not encrypted. Nothing was changed; restore without a key");
      }
      return new BackupKey(store, null);
    }
    for (long number : directory.list().backups().tailSet(wanted.number() + 1).reversed()) {
      try {
        BackupKey later = of(directory, directory.read(number), keys);
        if (later.store.equals(store)) {
          return later;
        }
      } catch (EncryptionKeyException | CorruptionException _) {
        // The wanted backup does not depend on later ones.
      }
    }
    return of(directory, wanted, keys);
  }

  private static BackupKey of(
      BackupDirectory directory, BackupManifest manifest, @Nullable KeyProvider keys)
      throws IOException {
    Path path = directory.path().resolve(StoreFileName.DATA_KEY);
    BackupFile file =
        manifest.files().stream()
            .filter(each -> isDataKey(each) && each.parts().size() == 1)
            .findFirst()
            .orElseThrow(() -> DataKeyFile.missing(path));
    try (PartReader reader = new PartReader(directory, manifest.envelope().store())) {
      byte[] bytes = reader.read(file.parts().getFirst()).toArray(ValueLayout.JAVA_BYTE);
      String what = "backup " + manifest.number() + " in " + directory.path();
      return new BackupKey(
          DataKeyFile.decode(path, bytes).unlock(keys, what, RandomSource.secure()), file);
    }
  }

  private static boolean isDataKey(BackupFile file) {
    return file.name().equals(StoreFileName.DATA_KEY);
  }

  /// Returns `files` with this data key file instead of their own.
  List<BackupFile> replaceIn(List<BackupFile> files) {
    BackupFile own = file;
    return own == null ? files : files.stream().map(f -> isDataKey(f) ? own : f).toList();
  }
}

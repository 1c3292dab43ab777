package dev.varve.kv;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Opens the stores of another product, so that [Store#importFrom(List, Path, ImportMode,
/// ProgressListener)] can take them in. `varve import` finds formats with
/// [java.util.ServiceLoader]; the module `varve-import` has those of RocksDB, LMDB, MapDB, H2's
/// MVStore and Xodus.
///
/// @threads any
public interface ImportFormat {
  /// Returns the name used by `varve import --from`.
  String name();

  /// Opens a store for reading without modifying it.
  ///
  /// @param types the key and value encodings, such as `bytes` or `string,bytes`, for files that do
  ///   not record them; null if not given
  /// @throws UsageException if the types are unknown or not applicable, or the store has nothing
  ///   importable
  /// @throws StoreLockedException if the store is in use and must be closed first
  /// @throws IOException if it is corrupt or not a store; the message is shown to users
  Opened open(Path path, @Nullable String types) throws IOException;

  /// A store that is open.
  ///
  /// @threads one at a time
  /// @lifetime until [#close], as are its sources
  interface Opened extends AutoCloseable {
    /// Returns every collection of the store. One that cannot be imported throws [UsageException]
    /// when it is read, so that only the caller can leave it out.
    List<? extends ImportSource> sources();

    @Override
    void close();
  }
}

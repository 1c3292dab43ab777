package dev.varve.kv;

import java.io.IOException;
import java.util.List;

/// A keyspace to be made of entries from elsewhere, such as another product's store:
/// [Store#importFrom(java.util.List, java.nio.file.Path, ImportMode, ProgressListener)].
///
/// @threads one at a time
public interface ImportSource {
  /// Returns the name of the target keyspace.
  String keyspace();

  /// Returns the options used if the keyspace must be created.
  KeyspaceOptions options();

  /// Returns the number of entries, or -1 if unknown.
  long count();

  /// Gives every entry to `receiver`, in any order, each key once.
  ///
  /// @throws IOException if reading fails; the message is shown to users
  void readTo(Receiver receiver) throws IOException;

  /// Returns what the import does not preserve, such as key order or expiry. The list is complete
  /// after [#readTo].
  default List<String> warnings() {
    return List.of();
  }

  /// Receives entries.
  interface Receiver {
    /// Accepts an entry and takes ownership of the arrays.
    ///
    /// @throws VarveException as [Store#importFrom(java.util.List, java.nio.file.Path, ImportMode,
    ///   ProgressListener)] says: the source lets it through
    /// @throws java.util.concurrent.CancellationException if the import was stopped: likewise
    void put(byte[] key, byte[] value);
  }
}

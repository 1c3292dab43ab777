package dev.varve.zstd;

import com.github.luben.zstd.util.Native;
import dev.varve.kv.UsageException;

/// Loads the native library, which is unpacked into the temporary directory.
final class NativeLibrary {
  private NativeLibrary() {}

  /// Throws a [UsageException] with the remedy if the library cannot be loaded.
  static void load() {
    try {
      Native.load();
    } catch (LinkageError e) {
      throw new UsageException(
          "Zstandard's native library cannot be loaded (%s); start the JVM with -DZstdTempFolder=DIR, a writable directory that allows executing"
              .formatted(String.valueOf(e.getMessage()).lines().findFirst().orElse("")),
          e);
    }
  }
}

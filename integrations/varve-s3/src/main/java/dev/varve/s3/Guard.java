package dev.varve.s3;

import java.io.IOException;

/// Supervises the changes to one directory.
interface Guard {
  /// For a directory that is not locked.
  Guard NONE = new Guard() {};

  /// Throws unless the directory may be changed now. It is called before every attempt.
  default void check() throws IOException {}

  /// Reports a successful write.
  default void wrote(Entry entry) {}

  /// Reports a deletion, or a write with an unknown outcome.
  default void invalidate() {}
}

package dev.varve.engine;

import dev.varve.format.FileImage;
import java.io.IOException;
import java.util.List;

/// An engine's files at one commit. They stay readable for copying while the engine continues.
///
/// @threads one at a time
/// @lifetime until [#close]; the store must retain snapshot files and files of dropped keyspaces,
///   which it deletes itself
public interface EngineImage extends AutoCloseable {
  /// Returns the state that identifies the copied files; empty if the log holds everything.
  byte[] state();

  /// The files hold every commit up to this number, and none that is later than the moment.
  long through();

  /// The files: those that the state names, and those that only the log names.
  ///
  /// @throws IOException if an I/O error occurs
  List<FileImage> files() throws IOException;

  @Override
  void close();
}

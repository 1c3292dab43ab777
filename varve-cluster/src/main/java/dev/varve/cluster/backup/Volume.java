package dev.varve.cluster.backup;

import java.io.InputStream;
import java.util.List;

/// One node's directory of a series of backups. Several nodes may see the same directory.
public interface Volume {
  /// Returns the names of the backups' files; none if the directory is missing.
  List<String> list();

  /// Returns the files that object storage lists in an archive class.
  List<String> cold();

  /// Opens a file.
  InputStream open(String file);

  /// Reads a run, and returns what is wrong with it, or empty text. This needs no key.
  String check(Manifest.Run run);

  /// Like [#check(Manifest.Run)], for a log.
  String check(Manifest.Log log);

  /// Durably deletes those of the files that exist, and returns their size.
  long delete(List<String> files);
}

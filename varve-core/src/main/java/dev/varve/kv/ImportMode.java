package dev.varve.kv;

/// Selects how an import treats keyspaces that are not empty.
public enum ImportMode {
  /// The import is rejected, and nothing is changed.
  INTO_EMPTY,
  /// Their contents are replaced by the imported entries.
  OVERWRITE
}

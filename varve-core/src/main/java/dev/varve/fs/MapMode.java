package dev.varve.fs;

/// The access mode of a mapping.
public enum MapMode {
  READ_ONLY,
  READ_WRITE
}

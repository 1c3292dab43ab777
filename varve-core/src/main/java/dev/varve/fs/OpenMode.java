package dev.varve.fs;

/// The access mode of a file.
public enum OpenMode {
  READ,
  READ_WRITE
}

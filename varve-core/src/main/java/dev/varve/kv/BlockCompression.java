package dev.varve.kv;

/// How blocks of files are compressed.
public enum BlockCompression {
  /// No compression.
  NONE,
  /// LZ4: fast. Incompressible blocks are stored uncompressed.
  LZ4,
  /// Zstandard: slower and smaller. Reading and writing both require `varve-zstd`.
  ZSTD
}

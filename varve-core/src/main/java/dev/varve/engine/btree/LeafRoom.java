package dev.varve.engine.btree;

/// New entries that make room for a record which its leaf has none for. Nobody sees them before the
/// writer puts them into the tree.
sealed interface LeafRoom {
  /// The leaf gets these entries.
  record Rebuilt(LeafEntries entries) implements LeafRoom {}

  /// Two leaves take its place, the second for the keys from the separator on.
  record Split(LeafEntries left, byte[] separator, LeafEntries right) implements LeafRoom {}

  /// It stays as it is, and the keys from the separator on, of which it has none, get a new leaf.
  record Appended(byte[] separator, LeafEntries right) implements LeafRoom {}
}

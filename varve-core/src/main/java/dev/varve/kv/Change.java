package dev.varve.kv;

/// One change to a keyspace, delivered by a [ChangeFeed]. The caller owns the arrays.
public sealed interface Change {
  /// The keyspace's name.
  String keyspace();

  /// A value was set.
  record Put(String keyspace, byte[] key, byte[] value) implements Change {}

  /// A key was deleted; it may not have existed.
  record Delete(String keyspace, byte[] key) implements Change {}

  /// A range of keys was deleted.
  record DeleteRange(String keyspace, KeyRange range) implements Change {}

  /// A bulk load was ingested as files, or a sorted run before the store retained history. Its
  /// entries are not delivered: read them from the keyspace. That read may include later changes,
  /// which the feed delivers afterwards.
  ///
  /// @param entries the number of entries
  record Load(String keyspace, long entries) implements Change {}

  /// The keyspace was created.
  record CreateKeyspace(String keyspace, KeyspaceOptions options) implements Change {}

  /// The keyspace was dropped with its data.
  record DropKeyspace(String keyspace) implements Change {}
}

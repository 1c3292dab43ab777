package dev.varve.server.datatype;

/// Converts data of an older format version, and reads it until then. Each [Databases] has its own
/// instance, and calls it on the shard's thread.
public interface OlderFormats {
  /// Opens a sorted set whose body has another tag than 0.
  SortedItems sortedSet(RawData data, Parts parts, Packed body);

  /// Notes that a record has come from another key or shard, or from a prepared transaction.
  void arrived(RawData data, byte[] storedKey, byte[] record);

  /// Converts a bounded part of the data as one command. Returns whether more can follow at once.
  boolean convertSome(RawData data);

  /// Returns the heap that this object holds.
  long heapBytes();
}

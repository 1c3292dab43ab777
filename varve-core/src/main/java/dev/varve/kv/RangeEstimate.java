package dev.varve.kv;

/// The approximate size of a key range; see [KeyspaceView#estimate].
///
/// @param count the number of entries
/// @param bytes the total length of their keys and values, before compression
public record RangeEstimate(long count, long bytes) {}

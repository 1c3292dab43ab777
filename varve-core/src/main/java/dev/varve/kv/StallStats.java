package dev.varve.kv;

/// Write stalls caused by lagging flushes or compactions.
///
/// @param slowed the number of short delays
/// @param stopped the number of full stops, each at most a second
/// @param nanos how long all of them waited together, in nanoseconds
/// @param nanosMax how long the longest wait was, in nanoseconds
/// @param refused the writes rejected because files could not be written
public record StallStats(long slowed, long stopped, long nanos, long nanosMax, long refused) {}

package dev.varve.kv;

import java.time.Duration;

/// Statistics of the transactions that are prepared and not resolved.
///
/// @param count how many there are
/// @param oldest the age of the oldest, or zero. A growing age suggests that its coordinator
///   abandoned it; its keys stay locked
public record PreparedStats(int count, Duration oldest) {}

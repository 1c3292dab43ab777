package dev.varve.kv;

import java.time.Duration;

/// The result of a checkpoint.
///
/// @param sequenceNumber the last commit it includes
/// @param files how many files it has
/// @param bytes their total size
/// @param linkedBytes the bytes shared with the store through hard links
/// @param elapsed the duration
public record CheckpointReport(
    long sequenceNumber, int files, long bytes, long linkedBytes, Duration elapsed) {}

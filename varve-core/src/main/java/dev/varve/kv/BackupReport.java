package dev.varve.kv;

import java.time.Duration;

/// The result of a backup or restore.
///
/// @param backup the backup
/// @param sequenceNumber the last commit included
/// @param elapsed the duration
public record BackupReport(BackupInfo backup, long sequenceNumber, Duration elapsed) {}

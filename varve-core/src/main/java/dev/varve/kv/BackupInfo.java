package dev.varve.kv;

import java.time.Instant;

/// A backup in a directory of backups.
///
/// @param number its number, ascending in order of creation
/// @param made its creation time
/// @param sequenceNumber the last commit it includes
/// @param historyFrom the earliest commit it can restore; equals `sequenceNumber` without log
///   history
/// @param files how many files of the store it has
/// @param bytes their total size
/// @param addedBytes the bytes not shared with earlier backups
public record BackupInfo(
    long number,
    Instant made,
    long sequenceNumber,
    long historyFrom,
    int files,
    long bytes,
    long addedBytes) {}

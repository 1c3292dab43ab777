package dev.varve.kv;

import java.time.Instant;

/// A persistent snapshot, kept until it is dropped.
///
/// @param name its name
/// @param sequenceNumber the number of the last commit that it sees
/// @param createdAt its creation time
/// @param fileBytes the bytes of its files; those that several snapshots share count for each
public record NamedSnapshot(String name, long sequenceNumber, Instant createdAt, long fileBytes) {}

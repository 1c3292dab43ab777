package dev.varve.engine;

import dev.varve.kv.BtreeStats;
import dev.varve.kv.LsmStats;
import org.jspecify.annotations.Nullable;

/// Statistics of an engine.
///
/// @param entries how many entries it has; of an engine whose entries are in files it is an
///   estimate, off by what was overwritten or deleted and not compacted yet
/// @param keyBytes the bytes of all their keys
/// @param valueBytes the bytes of all their values
/// @param memoryBytes what it holds in memory, payload included
/// @param revisions how many revisions it keeps, the newest of each key included
/// @param fileBytes the bytes of its files
/// @param lsm LSM statistics; null for others
/// @param btree BTREE statistics; null for others
public record EngineStats(
    long entries,
    long keyBytes,
    long valueBytes,
    long memoryBytes,
    long revisions,
    long fileBytes,
    @Nullable LsmStats lsm,
    @Nullable BtreeStats btree) {}

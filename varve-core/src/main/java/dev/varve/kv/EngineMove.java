package dev.varve.kv;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The state of a move that [Keyspace#moveWhenOutgrown] has found due.
///
/// @param target the engine that the keyspace will have
/// @param entriesDone the entries copied so far
/// @param entriesTotal the entries to copy
/// @param obstacle why the move waits, or null while it runs
@NullMarked
public record EngineMove(
    EngineKind target, long entriesDone, long entriesTotal, @Nullable String obstacle) {}

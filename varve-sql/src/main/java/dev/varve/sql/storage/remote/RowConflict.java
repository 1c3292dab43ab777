package dev.varve.sql.storage.remote;

import org.jspecify.annotations.Nullable;

/// The locked row with which an insert collided.
public record RowConflict(byte[] key, @Nullable Object[] row, boolean writtenByThisStatement) {}

package dev.varve.sql.plan;

import org.jspecify.annotations.Nullable;

/// A table or view that a statement reads.
///
/// @param through the view whose query names it, or null if the statement does
public record Use(String relation, @Nullable String through) {}

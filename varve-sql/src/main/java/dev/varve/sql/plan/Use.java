package dev.varve.sql.plan;

/// A table or view that a statement reads.
///
/// @param relation the entry's id
/// @param through the id of the view whose query names it, or 0 if the statement does
public record Use(int relation, int through) {}

package dev.varve.sync.device;

/// What a comparison has found in a table.
///
/// @param rows the rows of the side that sends
/// @param missing those that the other side lacks
/// @param changed those that have other values there
/// @param extra the rows that only the other side has
public record Differences(String table, long rows, long missing, long changed, long extra) {}

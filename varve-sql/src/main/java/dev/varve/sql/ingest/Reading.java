package dev.varve.sql.ingest;

import java.time.Instant;
import java.util.Map;

/// One row for a time series.
///
/// @param table the exact name of a table on the search path
/// @param fields the values by column name. Each is a `Long`, `Float`, `Double`, `BigDecimal`,
///   `Boolean`, `String`, `byte[]` or `Json`.
public record Reading(String table, Instant time, Map<String, Object> fields) {}

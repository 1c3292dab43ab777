/// Appends readings that have no declared schema to time series.
@NullMarked
package dev.varve.sql.ingest;

import org.jspecify.annotations.NullMarked;

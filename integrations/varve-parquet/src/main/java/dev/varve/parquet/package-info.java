/// Loads Parquet files into tables, and writes tables and query results as Parquet.
@NullMarked
package dev.varve.parquet;

import org.jspecify.annotations.NullMarked;

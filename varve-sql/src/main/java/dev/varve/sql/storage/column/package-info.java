/// The segments of column tables and time series: their format, their writers and their readers.
@NullMarked
package dev.varve.sql.storage.column;

import org.jspecify.annotations.NullMarked;

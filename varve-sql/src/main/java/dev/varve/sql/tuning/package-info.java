/// The thresholds and shortcuts that choose between paths with the same results. Tests force them
/// for one database; applications cannot.
@NullMarked
package dev.varve.sql.tuning;

import org.jspecify.annotations.NullMarked;

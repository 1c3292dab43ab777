/// Functions of dates, times and intervals.
@NullMarked
package dev.varve.sql.function.time;

import org.jspecify.annotations.NullMarked;

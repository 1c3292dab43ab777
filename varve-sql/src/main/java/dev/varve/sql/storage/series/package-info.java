/// The upkeep of time series: retention, pins, roll-ups and the newest row of each group.
@NullMarked
package dev.varve.sql.storage.series;

import org.jspecify.annotations.NullMarked;

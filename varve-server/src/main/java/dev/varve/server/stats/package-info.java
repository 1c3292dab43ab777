/// The counters and histograms behind `INFO` and the metrics.
@NullMarked
package dev.varve.server.stats;

import org.jspecify.annotations.NullMarked;

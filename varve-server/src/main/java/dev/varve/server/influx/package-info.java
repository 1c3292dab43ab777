/// Reads InfluxDB's line protocol.
@NullMarked
package dev.varve.server.influx;

import org.jspecify.annotations.NullMarked;

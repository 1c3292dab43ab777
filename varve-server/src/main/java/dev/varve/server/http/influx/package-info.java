/// Reads InfluxDB's line protocol.
@NullMarked
package dev.varve.server.http.influx;

import org.jspecify.annotations.NullMarked;

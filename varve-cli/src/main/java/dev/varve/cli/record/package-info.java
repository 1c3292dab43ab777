/// Records the messages of an MQTT broker or a ROS bridge in time series.
@NullMarked
package dev.varve.cli.record;

import org.jspecify.annotations.NullMarked;

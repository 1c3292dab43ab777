/// Reads and writes MCAP files, and reads ROS bags as the same records.
@NullMarked
package dev.varve.mcap.file;

import org.jspecify.annotations.NullMarked;

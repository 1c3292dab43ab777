/// Decodes ROS, Protobuf and JSON messages into SQL values.
@NullMarked
package dev.varve.mcap.message;

import org.jspecify.annotations.NullMarked;

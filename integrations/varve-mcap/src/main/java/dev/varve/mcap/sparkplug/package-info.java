/// Reads Sparkplug B payloads, and follows the state of the edge nodes that send them.
@NullMarked
package dev.varve.mcap.sparkplug;

import org.jspecify.annotations.NullMarked;

/// Changes the layout and migrates slots, on the leader of shard 0. It has no I/O of its own.
@NullMarked
package dev.varve.cluster.control;

import org.jspecify.annotations.NullMarked;

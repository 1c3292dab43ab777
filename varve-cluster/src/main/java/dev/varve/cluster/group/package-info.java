/// One shard's Raft group.
@NullMarked
package dev.varve.cluster.group;

import org.jspecify.annotations.NullMarked;

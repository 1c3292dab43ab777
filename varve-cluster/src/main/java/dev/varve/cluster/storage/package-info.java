/// The Raft log, votes and replicated data, in Varve stores.
@NullMarked
package dev.varve.cluster.storage;

import org.jspecify.annotations.NullMarked;

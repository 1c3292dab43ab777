/// Byte streams between a cluster's nodes, through which a client's session runs on the leader.
@NullMarked
package dev.varve.server.forward;

import org.jspecify.annotations.NullMarked;

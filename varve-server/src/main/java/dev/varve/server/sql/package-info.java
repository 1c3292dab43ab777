/// SQL sessions of network clients, on a standalone store or on the leader of a cluster.
@NullMarked
package dev.varve.server.sql;

import org.jspecify.annotations.NullMarked;

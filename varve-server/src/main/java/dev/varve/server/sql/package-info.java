/// SQL sessions of network clients, on a standalone store or in a cluster.
@NullMarked
package dev.varve.server.sql;

import org.jspecify.annotations.NullMarked;

/// What the server needs from a cluster. `varve-cluster` implements it.
@NullMarked
package dev.varve.server.cluster;

import org.jspecify.annotations.NullMarked;

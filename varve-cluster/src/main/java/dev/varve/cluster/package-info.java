/// A node of a replicated cluster: its directory, lifecycle and membership.
@NullMarked
package dev.varve.cluster;

import org.jspecify.annotations.NullMarked;

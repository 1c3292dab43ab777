/// Converts, once, the cluster state that an earlier release has stored.
@NullMarked
package dev.varve.cluster.upgrade;

import org.jspecify.annotations.NullMarked;

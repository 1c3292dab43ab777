/// The clocks and threads of the protocols, which a simulation replaces.
@NullMarked
package dev.varve.cluster.task;

import org.jspecify.annotations.NullMarked;

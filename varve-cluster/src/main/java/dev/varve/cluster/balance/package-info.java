/// Decides where replicas, leaders and slots belong. It does no I/O and keeps no state.
@NullMarked
package dev.varve.cluster.balance;

import org.jspecify.annotations.NullMarked;

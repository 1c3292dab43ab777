/// The interface between a store and its engines. Each keyspace has its own [Engine]. The store
/// calls [Engine#apply] from one thread at a time in commit order, and reads from any thread.
@NullMarked
package dev.varve.engine;

import org.jspecify.annotations.NullMarked;

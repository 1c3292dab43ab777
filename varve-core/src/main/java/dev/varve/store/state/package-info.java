/// State shared by the parts of a store: the catalog, keyspaces and snapshot sequence numbers.
@NullMarked
package dev.varve.store.state;

import org.jspecify.annotations.NullMarked;

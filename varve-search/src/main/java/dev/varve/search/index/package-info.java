/// Keeps a Lucene index in the store and in step with its table, whatever it indexes.
@NullMarked
package dev.varve.search.index;

import org.jspecify.annotations.NullMarked;

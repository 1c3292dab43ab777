/// Vector indexes: their codes, their graphs and the search in order of distance.
@NullMarked
package dev.varve.search.vector;

import org.jspecify.annotations.NullMarked;

/// Text indexes: analyzers, queries, BM25 and highlights.
@NullMarked
package dev.varve.search.text;

import org.jspecify.annotations.NullMarked;

/// Full-text and vector indexes for Varve SQL, built on Lucene.
@NullMarked
package dev.varve.search;

import org.jspecify.annotations.NullMarked;

/// Parsing, stemming, matching and ranking of text, with PostgreSQL's results.
@NullMarked
package dev.varve.sql.function.textsearch;

import org.jspecify.annotations.NullMarked;

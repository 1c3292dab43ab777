/// Row sources: the ways to read tables, indexes and functions.
@NullMarked
package dev.varve.sql.table;

import org.jspecify.annotations.NullMarked;

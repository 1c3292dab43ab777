/// The types of PostgreSQL's full-text search.
@NullMarked
package dev.varve.sql.type.textsearch;

import org.jspecify.annotations.NullMarked;

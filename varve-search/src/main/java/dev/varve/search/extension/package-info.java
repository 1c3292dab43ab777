/// Plugs the search indexes, their functions and their advice into a database.
@NullMarked
package dev.varve.search.extension;

import org.jspecify.annotations.NullMarked;

/// Fills a table from a file, whatever the file's format.
@NullMarked
package dev.varve.sql.load;

import org.jspecify.annotations.NullMarked;

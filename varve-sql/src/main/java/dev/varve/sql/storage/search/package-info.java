/// Searches of inverted indexes.
@NullMarked
package dev.varve.sql.storage.search;

import org.jspecify.annotations.NullMarked;

/// The indexes on points and geometries, and their searches.
@NullMarked
package dev.varve.sql.storage.spatial;

import org.jspecify.annotations.NullMarked;

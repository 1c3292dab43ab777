/// The type `hstore`, a map from text to text.
@NullMarked
package dev.varve.sql.type.hstore;

import org.jspecify.annotations.NullMarked;

/// Shapes on the Earth: the type `geography`, and coordinate systems. Only `Spheroid` and
/// `Reprojection` use Proj4J.
@NullMarked
package dev.varve.sql.type.geography;

import org.jspecify.annotations.NullMarked;

/// The type `geometry`. Only `Jts`, `Topology` and `ShapeOperations` use JTS, so a program that
/// handles no lines or polygons never loads that library.
@NullMarked
package dev.varve.sql.type.geometry;

import org.jspecify.annotations.NullMarked;

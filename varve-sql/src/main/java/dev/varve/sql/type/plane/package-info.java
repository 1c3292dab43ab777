/// PostgreSQL's geometric types other than `point`.
@NullMarked
package dev.varve.sql.type.plane;

import org.jspecify.annotations.NullMarked;

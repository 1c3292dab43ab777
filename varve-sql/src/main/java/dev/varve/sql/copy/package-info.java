/// The data formats of `COPY`, and the source that parses them into vectors.
@NullMarked
package dev.varve.sql.copy;

import org.jspecify.annotations.NullMarked;

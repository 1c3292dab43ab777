/// Apache Arrow's IPC format, as a format of `COPY`.
@NullMarked
package dev.varve.server.pg.arrow;

import org.jspecify.annotations.NullMarked;

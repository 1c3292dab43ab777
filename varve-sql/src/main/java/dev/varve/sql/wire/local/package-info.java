/// Carries PostgreSQL's protocol within the process, without a port.
@NullMarked
package dev.varve.sql.wire.local;

import org.jspecify.annotations.NullMarked;

/// The backend of PostgreSQL's protocol, whatever carries its bytes.
@NullMarked
package dev.varve.sql.wire;

import org.jspecify.annotations.NullMarked;

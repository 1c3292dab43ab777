/// The PostgreSQL protocol, version 3.0, with one thread for each connection.
@NullMarked
package dev.varve.server.pg;

import org.jspecify.annotations.NullMarked;

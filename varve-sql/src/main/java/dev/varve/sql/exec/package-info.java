/// Prepares and runs queries and statements that change rows.
@NullMarked
package dev.varve.sql.exec;

import org.jspecify.annotations.NullMarked;

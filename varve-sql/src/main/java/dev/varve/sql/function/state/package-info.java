/// Functions that read or change the state of a session or of the database.
@NullMarked
package dev.varve.sql.function.state;

import org.jspecify.annotations.NullMarked;

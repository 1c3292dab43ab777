/// Runs the functions, procedures and triggers that users write in SQL and PL/pgSQL.
@NullMarked
package dev.varve.sql.routine;

import org.jspecify.annotations.NullMarked;

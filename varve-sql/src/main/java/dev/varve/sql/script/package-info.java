/// Reads scripts in the form that `psql` runs and `pg_dump` writes.
@NullMarked
package dev.varve.sql.script;

import org.jspecify.annotations.NullMarked;

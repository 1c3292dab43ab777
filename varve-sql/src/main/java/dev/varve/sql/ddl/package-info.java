/// Executes `CREATE`, `ALTER`, `DROP` and `TRUNCATE`.
@NullMarked
package dev.varve.sql.ddl;

import org.jspecify.annotations.NullMarked;

/// Divides a store's memory budget among statements, transactions and cached columns.
@NullMarked
package dev.varve.sql.memory;

import org.jspecify.annotations.NullMarked;

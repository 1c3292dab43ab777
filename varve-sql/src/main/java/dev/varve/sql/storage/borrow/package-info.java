/// Lets the copy of a table read the entries of its original until it has its own.
@NullMarked
package dev.varve.sql.storage.borrow;

import org.jspecify.annotations.NullMarked;

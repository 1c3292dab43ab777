/// The stored form of rows and keys, and streams of stored entries.
@NullMarked
package dev.varve.sql.storage.row;

import org.jspecify.annotations.NullMarked;

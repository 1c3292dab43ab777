/// Reads SQLite databases and dumps into tables.
@NullMarked
package dev.varve.cli.sqlite;

import org.jspecify.annotations.NullMarked;

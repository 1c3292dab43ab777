/// Runs SQL from the command line, prints results, and loads files into tables.
@NullMarked
package dev.varve.cli.sql;

import org.jspecify.annotations.NullMarked;

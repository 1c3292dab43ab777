/// Reads records from CSV, TSV and JSON input, independently of where they will be stored.
@NullMarked
package dev.varve.cli.input;

import org.jspecify.annotations.NullMarked;

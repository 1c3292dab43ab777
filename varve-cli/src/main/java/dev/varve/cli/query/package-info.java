/// The commands that read and write entries and rows.
@NullMarked
package dev.varve.cli.query;

import org.jspecify.annotations.NullMarked;

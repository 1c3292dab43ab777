/// The commands that load, import and export files.
@NullMarked
package dev.varve.cli.transfer;

import org.jspecify.annotations.NullMarked;

/// Checks and lists the installed plugins.
@NullMarked
package dev.varve.cli.plugin;

import org.jspecify.annotations.NullMarked;

/// Knows what earlier releases of the commands have stored.
@NullMarked
package dev.varve.cli.upgrade;

import org.jspecify.annotations.NullMarked;

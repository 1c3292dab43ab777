/// The `varve` command: its entry point, the table of subcommands, help and the shell.
@NullMarked
package dev.varve.cli;

import org.jspecify.annotations.NullMarked;

/// The root command, and what all subcommands share: options, access to the store and exit codes.
@NullMarked
package dev.varve.cli.command;

import org.jspecify.annotations.NullMarked;

/// Entries of the command table, and the context in which a command runs.
@NullMarked
package dev.varve.server.command;

import org.jspecify.annotations.NullMarked;

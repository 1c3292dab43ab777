/// The commands that serve a store and sync it to a base.
@NullMarked
package dev.varve.cli.server;

import org.jspecify.annotations.NullMarked;

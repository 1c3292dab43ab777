/// Tests.
@NullMarked
package dev.varve.cli.sqlite;

import org.jspecify.annotations.NullMarked;

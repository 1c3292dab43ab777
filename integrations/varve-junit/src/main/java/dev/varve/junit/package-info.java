/// Gives each JUnit test its own database. Start with [dev.varve.junit.VarveExtension].
@NullMarked
package dev.varve.junit;

import org.jspecify.annotations.NullMarked;

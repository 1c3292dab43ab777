/// Runs compiled functions.
@NullMarked
package dev.varve.lua.vm;

import org.jspecify.annotations.NullMarked;

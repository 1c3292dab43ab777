/// The standard libraries without access to the host, and the four that Redis adds.
@NullMarked
package dev.varve.lua.library;

import org.jspecify.annotations.NullMarked;

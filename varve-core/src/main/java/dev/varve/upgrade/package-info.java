/// Converts the core's files of earlier releases to today's formats.
@NullMarked
package dev.varve.upgrade;

import org.jspecify.annotations.NullMarked;

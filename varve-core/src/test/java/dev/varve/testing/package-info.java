/// Helpers for the tests of every module.
@NullMarked
package dev.varve.testing;

import org.jspecify.annotations.NullMarked;

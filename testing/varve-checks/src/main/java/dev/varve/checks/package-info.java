/// The programs behind the scripts in `.ci`. They run in the root of a checkout that is built.
@NullMarked
package dev.varve.checks;

import org.jspecify.annotations.NullMarked;

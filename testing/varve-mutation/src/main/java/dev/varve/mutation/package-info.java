/// Measures the tests with PIT: the share of small injected changes (mutants) that they detect.
@NullMarked
package dev.varve.mutation;

import org.jspecify.annotations.NullMarked;

/// Derives tuning advice from the statistics of a store.
@NullMarked
package dev.varve.store.advice;

import org.jspecify.annotations.NullMarked;

/// Copies the readable data of a corrupt store into a new one.
@NullMarked
package dev.varve.store.salvage;

import org.jspecify.annotations.NullMarked;

/// The messages between a device and its base, and the hashes that both sides must compute alike.
@NullMarked
package dev.varve.sync.protocol;

import org.jspecify.annotations.NullMarked;

/// Keyspaces whose entries have a time to live.
@NullMarked
package dev.varve.expiry;

import org.jspecify.annotations.NullMarked;

/// Describes individual store files without opening the store.
@NullMarked
package dev.varve.store.inspect;

import org.jspecify.annotations.NullMarked;

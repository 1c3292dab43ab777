/// The write path: commits, flushes, prepared transactions and engine switches.
@NullMarked
package dev.varve.store.commit;

import org.jspecify.annotations.NullMarked;

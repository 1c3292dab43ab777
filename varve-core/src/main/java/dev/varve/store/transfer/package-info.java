/// Checkpoints, backups and imports.
@NullMarked
package dev.varve.store.transfer;

import org.jspecify.annotations.NullMarked;

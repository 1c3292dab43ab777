/// Typed maps over keyspaces, transactions and snapshots.
@NullMarked
package dev.varve.typed;

import org.jspecify.annotations.NullMarked;

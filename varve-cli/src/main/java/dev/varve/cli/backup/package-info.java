/// The commands that create, check, restore and prune copies of a store.
@NullMarked
package dev.varve.cli.backup;

import org.jspecify.annotations.NullMarked;

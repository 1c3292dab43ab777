/// The commands that change a store's keyspaces, options, snapshots and prepared transactions.
@NullMarked
package dev.varve.cli.maintenance;

import org.jspecify.annotations.NullMarked;

/// Transactions over keys: write sets, locks, deadlock detection and the batch of a commit.
@NullMarked
package dev.varve.sql.txn;

import org.jspecify.annotations.NullMarked;

/// Locks and waiting: table and advisory locks, queues for row locks, and deadlock detection.
@NullMarked
package dev.varve.sql.txn;

import org.jspecify.annotations.NullMarked;

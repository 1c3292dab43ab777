/// A store's tables, and the transactions and statements that read and write their rows. The
/// packages above it plug in as a `Feature` of the store or a `Participant` in a transaction.
///
/// `docs/internals/sql-storage.md` explains the concurrency control.
@NullMarked
package dev.varve.sql.storage;

import org.jspecify.annotations.NullMarked;

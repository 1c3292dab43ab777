/// Rows and indexes in a store: encodings, scans, constraints, locks and transactions.
///
/// `docs/internals/sql-storage.md` explains the concurrency control.
@NullMarked
package dev.varve.sql.storage;

import org.jspecify.annotations.NullMarked;

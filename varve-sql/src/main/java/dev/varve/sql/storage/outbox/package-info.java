/// The changes of synced tables that their base does not have yet.
@NullMarked
package dev.varve.sql.storage.outbox;

import org.jspecify.annotations.NullMarked;

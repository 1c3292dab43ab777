package dev.varve.sync.device;

import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.RejectedRows;
import org.jspecify.annotations.Nullable;

/// How far a table has got since its sync was opened.
///
/// @param rows the rows and deletions that have arrived
/// @param bytes the size of their messages
/// @param problem why the last attempt failed, or null
/// @param incoming whether the device receives the table
public record TableProgress(
    String table,
    long rows,
    long bytes,
    Outbox.Progress backlog,
    @Nullable String problem,
    RejectedRows rejected,
    boolean incoming) {}

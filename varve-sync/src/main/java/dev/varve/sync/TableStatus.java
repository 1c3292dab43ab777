package dev.varve.sync;

import dev.varve.sync.device.TableProgress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The progress of one table, as its device knows it.
///
/// @param sent the rows and deletions that this [Sync] has delivered
/// @param bytes the size of the messages that it has delivered, after compression
/// @param pending estimates the rows that are waiting
/// @param lost the rows that retention removed before they were sent, since the first sync
/// @param lag the base has every change that is older than this
/// @param problem why the last attempt failed, or null
/// @param rejected the changes that the base has refused and set aside
/// @param rejection the error of one of them, or null
/// @param incoming whether the device receives the table. Device and base then swap their roles
///   above, and `pending` and `lost` are 0.
public record TableStatus(
    String table,
    long sent,
    long bytes,
    long pending,
    long lost,
    Duration lag,
    @Nullable String problem,
    long rejected,
    @Nullable String rejection,
    boolean incoming) {
  static TableStatus of(TableProgress table) {
    long rejected = table.rejected().count();
    return new TableStatus(
        table.table(),
        table.rows(),
        table.bytes(),
        table.backlog().pending(),
        table.backlog().lost(),
        table.backlog().lag(),
        table.problem(),
        rejected,
        rejected == 0 ? null : table.rejected().reason(),
        table.incoming());
  }
}

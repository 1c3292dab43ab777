package dev.varve.kv;

import java.time.Instant;
import java.util.List;

/// A transaction that is prepared and waits for [Store#commitPrepared] or [Store#rollbackPrepared].
///
/// @param id its id
/// @param preparedAt the time it was prepared
/// @param keyspaces the keyspaces in which it writes or locks keys
/// @param byteSize the stored size of its writes and locked keys
public record PreparedTransaction(
    String id, Instant preparedAt, List<String> keyspaces, long byteSize) {
  public PreparedTransaction {
    keyspaces = List.copyOf(keyspaces);
  }
}

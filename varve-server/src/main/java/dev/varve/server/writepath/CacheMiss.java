package dev.varve.server.writepath;

import dev.varve.kv.Keyspace;
import java.nio.ByteBuffer;

/// Ends a command, before its first write, at a read that would probably wait for the disk. The
/// caller has another thread [#fetch] the key, and then runs the command again.
public final class CacheMiss extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// A key of one of the server's tables.
  public record Key(Keyspace keyspace, ByteBuffer bytes) {}

  private final transient Key key;
  private final transient StoreReads reads;

  CacheMiss(Key key, StoreReads reads) {
    super(null, null, false, false);
    this.key = key;
    this.reads = reads;
  }

  public Key key() {
    return key;
  }

  /// Brings the entry into the caches of the store and the operating system. Any thread may call
  /// it. A failure is ignored, because the command's own read will report it.
  public void fetch() {
    try {
      byte[] bytes = new byte[key.bytes.remaining()];
      key.bytes.get(0, bytes);
      var _ = reads.get(key.keyspace, bytes);
    } catch (RuntimeException e) {
      // The command repeats the read.
    }
  }
}

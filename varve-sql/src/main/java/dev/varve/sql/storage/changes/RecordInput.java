package dev.varve.sql.storage.changes;

import dev.varve.kv.Keyspace;
import dev.varve.kv.Varints;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the fields that a [ChangeBuffer] has written for one commit, a chunk at a time.
final class RecordInput {
  final LoggedCommit commit;
  private final Keyspace keyspace;
  private final Slot slot;
  private ByteBuffer chunk = ByteBuffer.allocate(0);
  private long loaded;

  RecordInput(Keyspace keyspace, Slot slot, LoggedCommit commit) {
    this.keyspace = keyspace;
    this.slot = slot;
    this.commit = commit;
  }

  /// Returns the position of the next byte in the log.
  long position() {
    return commit.position() - commit.length() + loaded - chunk.remaining();
  }

  boolean hasNext() {
    return position() < commit.position();
  }

  private ByteBuffer chunk() {
    if (!chunk.hasRemaining()) {
      byte[] next =
          loaded + commit.tail().length == commit.length()
              ? commit.tail()
              : keyspace.get(LogKey.CHUNK.of(commit.stream(), loaded / LoggedCommit.CHUNK_BYTES));
      if (next == null || !hasNext()) {
        slot.requireValid();
        throw corrupt();
      }
      chunk = ByteBuffer.wrap(next);
      loaded += next.length;
    }
    return chunk;
  }

  SqlException corrupt() {
    return new SqlException(
        SqlState.DATA_CORRUPTED, "the change log is corrupt at " + Lsn.text(position()));
  }

  int number() {
    try {
      return (int) Varints.get(() -> chunk().get());
    } catch (BufferUnderflowException _) {
      throw corrupt();
    }
  }

  byte @Nullable [] value() {
    int length = number() - 1;
    if (length < 0) {
      return null;
    }
    byte[] value = new byte[length];
    for (int done = 0; done < length; ) {
      int count = Math.min(length - done, chunk().remaining());
      chunk.get(value, done, count);
      done += count;
    }
    return value;
  }

  List<byte @Nullable []> row(int width) {
    List<byte @Nullable []> row = new ArrayList<>(width);
    for (int i = 0; i < width; i++) {
      row.add(value());
    }
    return row;
  }
}

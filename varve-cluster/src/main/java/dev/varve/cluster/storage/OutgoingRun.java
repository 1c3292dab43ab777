package dev.varve.cluster.storage;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.Change;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.SortedRun;
import dev.varve.kv.WriteBatch;
import dev.varve.server.writepath.Scan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A sorted run of the leader, whose entries also go to the replicas while it is written.
///
/// @threads as [SortedRun]
public final class OutgoingRun implements SortedRun {
  /// From 512 KiB on, each copy of a chunk would start a collection of a small heap.
  private static final int CHUNK_BYTES_MAX = 448 << 10;

  private static final int MEMORY_SHARE = 128;

  private final ReplicatedRuns runs;
  private final SortedRun local;
  private final long id;
  private final Function<WriteBatch, CompletableFuture<?>> submit;

  /// Null once the run is finished.
  private @Nullable ByteBuffer buffer;

  private int chunks;
  private CompletableFuture<?> sent = CompletableFuture.completedFuture(true);

  /// Starts a run.
  ///
  /// @param submit replicates a batch
  public OutgoingRun(
      ShardStore data, Keyspace keyspace, Function<WriteBatch, CompletableFuture<?>> submit) {
    this.submit = submit;
    runs = data.runs();
    buffer =
        ByteBuffer.allocate(
            (int)
                Math.min(CHUNK_BYTES_MAX, data.store().options().memory().bytes() / MEMORY_SHARE));
    local = keyspace.newRun();
    id = runs.lend(local);
  }

  /// Opens a run whose chunks are all stored.
  public OutgoingRun(ShardStore data, Keyspace keyspace, long id) {
    this.id = id;
    submit =
        _ -> {
          throw new IllegalStateException("the run is finished");
        };
    runs = data.runs();
    local = runs.lendAgain(new Change.Load(keyspace.name(), id));
  }

  /// Returns the id of its chunks.
  public long id() {
    return id;
  }

  /// Returns the log entry of a batch whose runs are of this class.
  public static List<Change> entryOf(WriteBatch batch) {
    List<Change> changes = new ArrayList<>(batch.size());
    batch
        .runs()
        .forEach(
            run -> changes.add(new Change.Load(run.keyspace().name(), ((OutgoingRun) run).id)));
    batch.forEachLogged(changes::add);
    batch.runs().forEach(run -> changes.add(ReplicatedRuns.deletion(((OutgoingRun) run).id)));
    return changes;
  }

  @Override
  public Keyspace keyspace() {
    return local.keyspace();
  }

  @Override
  public void appendSlices(ByteSlice key, ByteSlice value) {
    local.appendSlices(key, value);
    ByteBuffer out = Objects.requireNonNull(buffer);
    int size = 2 * Integer.BYTES + key.length() + value.length();
    if (size > out.remaining()) {
      send(out, false);
      buffer = out = size > out.capacity() ? ByteBuffer.allocate(size) : out.clear();
    }
    out.putInt(key.length()).put(key.array(), key.offset(), key.length());
    out.putInt(value.length()).put(value.array(), value.offset(), value.length());
  }

  /// One chunk travels while the next fills. A run that lacks a chunk must never be adopted.
  private void send(ByteBuffer entries, boolean last) {
    try {
      byte[] chunk = new RunChunk(keyspace().name(), last, entries.flip()).encode();
      awaitSent();
      sent = submit.apply(new WriteBatch().put(runs.chunks(), RunChunk.key(id, chunks++), chunk));
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  private void awaitSent() {
    try {
      sent.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  @Override
  public long entries() {
    return local.entries();
  }

  @Override
  public void finish() {
    local.finish();
    if (buffer != null) {
      send(buffer, true);
      buffer = null;
    }
  }

  @Override
  public void sync() {
    finish();
    local.sync();
    awaitSent();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    finish();
    return local.get(key);
  }

  @Override
  public Scan scan(KeyRange range, boolean reverse) {
    finish();
    return local.scan(range, reverse);
  }

  @Override
  public void close() {
    runs.takeBack(id);
    local.close();
  }
}

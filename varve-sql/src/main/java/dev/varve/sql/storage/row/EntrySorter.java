package dev.varve.sql.storage.row;

import dev.varve.kv.MemoryReservation;
import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Sorts index entries in an eighth of the store's memory, spilling runs to disk.
public final class EntrySorter implements AutoCloseable {
  private static final int RUNS_MAX = 64;
  private static final Comparator<Item> ORDER = (a, b) -> Arrays.compareUnsigned(a.key(), b.key());

  public record Item(byte[] key, byte[] rowKey) {}

  private interface Run {
    @Nullable Item next();
  }

  private record Head(Item item, Run run) {}

  private final Store store;
  private final Tuning tuning;
  private final MemoryReservation memory;
  private final List<Item> buffer = new ArrayList<>();
  private final List<SpillFile> files = new ArrayList<>();
  private final PriorityQueue<Head> heads =
      new PriorityQueue<>(Comparator.comparing(Head::item, ORDER));
  private long bytes;

  public EntrySorter(Store store, Tuning tuning) {
    this.tuning = tuning;
    this.store = store;
    memory = store.memoryReservation();
  }

  public void add(byte[] key, byte[] rowKey) {
    buffer.add(new Item(key, rowKey));
    bytes += key.length + rowKey.length + 72;
    if (bytes > store.options().memory().bytes() / 8
        || tuning.reaches(Threshold.INDEX_SORT_BYTES, bytes)) {
      spillBuffer();
    } else if (bytes > memory.bytes()) {
      memory.reserve(64 << 10);
    }
  }

  /// Ends the input.
  public void finish() {
    offer(sortedBuffer());
  }

  /// Returns the least remaining entry, or null.
  public @Nullable Item peek() {
    return heads.isEmpty() ? null : heads.element().item();
  }

  public @Nullable Item take() {
    Item least = peek();
    if (least != null) {
      offer(heads.remove().run());
    }
    return least;
  }

  private void offer(Run run) {
    Item first = run.next();
    if (first != null) {
      heads.add(new Head(first, run));
    }
  }

  private Run sortedBuffer() {
    buffer.sort(ORDER.reversed());
    return () -> buffer.isEmpty() ? null : buffer.removeLast();
  }

  private void spillBuffer() {
    spill(sortedBuffer());
    bytes = 0;
    if (files.size() == RUNS_MAX) {
      spill(this::take);
      while (files.size() > 1) {
        files.removeFirst().close();
      }
    }
  }

  private void spill(Run run) {
    SpillFile file = store.createSpillFile();
    files.add(file);
    try (DataOutputStream out = new DataOutputStream(file.output())) {
      for (Item item = run.next(); item != null; item = run.next()) {
        out.writeInt(item.key().length << 16 | item.rowKey().length);
        out.write(item.key());
        out.write(item.rowKey());
      }
      out.writeInt(0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    DataInputStream in = new DataInputStream(file.input());
    offer(() -> read(in));
  }

  private static @Nullable Item read(DataInputStream in) {
    try {
      int lengths = in.readInt();
      Item item = new Item(new byte[lengths >>> 16], new byte[lengths & 0xffff]);
      in.readFully(item.key());
      in.readFully(item.rowKey());
      return lengths == 0 ? null : item;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    memory.close();
    files.forEach(SpillFile::close);
  }
}

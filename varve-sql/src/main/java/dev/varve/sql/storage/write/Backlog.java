package dev.varve.sql.storage.write;

import dev.varve.kv.SpillFile;
import dev.varve.sql.storage.SessionResources;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.ValueCodec;
import dev.varve.sql.type.Values;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Work that a statement puts off, in order. It moves to a spill file when it grows.
///
/// @threads one at a time
/// @lifetime until [#close], or the end of its transaction
final class Backlog<T extends Backlog.Item> implements AutoCloseable {
  private static final int ITEM_BYTES = 96;

  /// One piece of work.
  interface Item {
    /// Returns the item as arrays of SQL values.
    @Nullable Object[] @Nullable [] parts();
  }

  private final SqlTransaction transaction;
  private final Function<@Nullable Object[] @Nullable [], T> restore;
  private final List<T> recent = new ArrayList<>();
  private @Nullable SpillFile file;
  private long stored;
  private long bytes;

  /// Creates an empty backlog, whose items `restore` rebuilds from their parts.
  Backlog(SqlTransaction transaction, Function<@Nullable Object[] @Nullable [], T> restore) {
    this.transaction = transaction;
    this.restore = restore;
  }

  /// Returns the memory that one backlog, or a piece of it, may take.
  static long bytesMax(SqlTransaction transaction) {
    long share = transaction.store().storage.store().options().memory().bytes() / 32;
    return Math.min(
        Math.max(share, 64 << 10), transaction.store().tuning.get(Threshold.BACKLOG_BYTES));
  }

  static long size(Item item) {
    long size = ITEM_BYTES;
    for (@Nullable Object[] part : item.parts()) {
      size += part == null ? 0 : Values.sizeOfAll(part);
    }
    return size;
  }

  boolean isEmpty() {
    return stored == 0 && recent.isEmpty();
  }

  void add(T item) {
    if (bytes > bytesMax(transaction)) {
      assert transaction.store().tuning.marks.hit(Threshold.BACKLOG_BYTES);
      store();
    }
    long size = size(item);
    transaction.charge(size);
    bytes += size;
    recent.add(item);
  }

  /// Moves the items to the spill file.
  void store() {
    if (file == null) {
      file = SessionResources.of(transaction).openSpillFile();
    }
    try {
      DataOutputStream out = new DataOutputStream(file.output());
      for (T item : recent) {
        write(out, item.parts());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    stored += recent.size();
    release();
  }

  private static void write(DataOutput out, @Nullable Object[] @Nullable [] parts)
      throws IOException {
    out.writeByte(parts.length);
    for (@Nullable Object[] part : parts) {
      out.writeShort(part == null ? -1 : part.length);
      for (int i = 0; part != null && i < part.length; i++) {
        ValueCodec.write(out, part[i]);
      }
    }
  }

  private T read(DataInput in) {
    try {
      @Nullable Object[] @Nullable [] parts = new Object[in.readByte()][];
      for (int i = 0; i < parts.length; i++) {
        int length = in.readShort();
        @Nullable Object[] part = length < 0 ? null : new Object[length];
        for (int j = 0; part != null && j < length; j++) {
          part[j] = ValueCodec.read(in);
        }
        parts[i] = part;
      }
      return restore.apply(parts);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Passes the items to an action, which must not add any.
  void forEach(Consumer<T> action) {
    if (file == null) {
      recent.forEach(action);
    } else {
      iterator().forEachRemaining(action);
    }
  }

  /// Returns the items, to which none may be added meanwhile.
  Iterator<T> iterator() {
    DataInput in = file == null ? null : new DataInputStream(file.input());
    return new Iterator<>() {
      private long position;

      @Override
      public boolean hasNext() {
        return position < stored + recent.size();
      }

      @Override
      public T next() {
        transaction.session().check();
        long at = position++;
        return in != null && at < stored ? read(in) : recent.get((int) (at - stored));
      }
    };
  }

  private void release() {
    transaction.charge(-bytes);
    bytes = 0;
    recent.clear();
  }

  /// Empties the backlog. It can be filled again.
  @Override
  public void close() {
    release();
    stored = 0;
    if (file != null) {
      SessionResources.of(transaction).closeSpillFile(file);
      file = null;
    }
  }
}

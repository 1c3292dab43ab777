package dev.varve.server.datatype;

import dev.varve.kv.KeyRange;
import dev.varve.server.reply.CommandException;
import dev.varve.server.writepath.Scan;
import dev.varve.server.writepath.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Reports the keys that are written to a table, including writes that are later undone.
final class ObservedTable implements Table {
  final List<Consumer<byte[]>> observers = new ArrayList<>();

  /// If set, receives each written key and the bytes by which the table grew.
  @Nullable ObjLongConsumer<byte[]> meter;

  private final Table table;

  ObservedTable(Table table) {
    this.table = table;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return table.get(key);
  }

  @Override
  public byte @Nullable [] getOnce(byte[] key) {
    return table.getOnce(key);
  }

  @Override
  public byte @Nullable [] peek(byte[] key) {
    return table.peek(key);
  }

  @Override
  public void prefetch(byte[][] keys, int count) {
    table.prefetch(keys, count);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    measure(key, value);
    table.put(key, value);
    report(key);
  }

  @Override
  public void delete(byte[] key) {
    measure(key, null);
    table.delete(key);
    report(key);
  }

  private void measure(byte[] key, byte @Nullable [] value) {
    if (meter != null) {
      meter.accept(key, size(key, value) - size(key, table.get(key)));
    }
  }

  private static long size(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : (long) key.length + value.length;
  }

  private void report(byte[] key) {
    for (int i = 0; i < observers.size(); i++) {
      observers.get(i).accept(key);
    }
  }

  @Override
  public void deleteRange(KeyRange range) {
    if (!observers.isEmpty()) {
      throw CommandException.error("a database cannot be emptied while its keys are being copied");
    }
    table.deleteRange(range);
  }

  @Override
  public Scan scan(KeyRange range, boolean reverse) {
    return table.scan(range, reverse);
  }
}

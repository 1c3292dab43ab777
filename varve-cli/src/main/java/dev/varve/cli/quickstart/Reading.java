package dev.varve.cli.quickstart;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cli.console.Table;
import dev.varve.cli.text.Amounts;
import dev.varve.cli.text.ByteText;
import dev.varve.kv.Cursor;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The steps that read and write the loaded tables.
///
/// @threads one at a time
final class Reading {
  static final String NOTICES = "notices";
  static final String PREFIX = "SNOW";

  private static final int GETS = 20_000;
  private static final int WRITERS = 2;
  private static final int WRITES = 5000;
  private static final int ROWS_SHOWN = 2;

  /// No loaded key starts with this byte, because UTF-8 never contains it.
  private static final byte SCRATCH = (byte) 0xFE;

  private final Narrator narrator;
  private final Store store;
  private final Keyspace main;
  private final Entry first;
  private final byte[] prefix;

  /// @param main the table to scan, which must not be empty
  Reading(Narrator narrator, Store store, Keyspace main) {
    this.narrator = narrator;
    this.store = store;
    this.main = main;
    boolean isSample = main.name().equals(DataTable.CHARACTERS.keyspace());
    this.first =
        main.entries(isSample ? KeyRange.prefix(bytes(PREFIX)) : KeyRange.all(), 1).getFirst();
    this.prefix =
        bytes(
            isSample ? PREFIX : Character.toString(new String(first.key(), UTF_8).codePointAt(0)));
  }

  void run() {
    points();
    prefix();
    batch();
    snapshot();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static String shown(byte @Nullable [] bytes, int width) {
    String text = bytes == null ? "" : ByteText.TEXT.line(bytes);
    return text.length() <= width
        ? text
        : text.substring(0, text.offsetByCodePoints(width - 2, -1)) + "...";
  }

  private void points() {
    Keyspace countries = store.keyspace("countries");
    String japan = shown(countries.get(bytes("JP")), 44);
    String euro = shown(store.keyspace("currencies").get(bytes("EUR")), 44);
    boolean found = true;
    long begun = System.nanoTime();
    for (int i = 0; i < GETS; i++) {
      found &= Arrays.equals(main.get(first.key()), first.value());
    }
    long nanos = System.nanoTime() - begun;
    narrator.claim(
        found
            && japan.contains("Japan")
            && euro.contains("Euro")
            && countries.get(bytes("no such country")) == null,
        "values match, and a missing key returns null; "
            + Amounts.nanos((double) nanos / GETS)
            + " per get");
  }

  private void prefix() {
    Table table = new Table("   ", "ll").row("key", "value");
    byte[] previous = {};
    long count = 0;
    boolean ordered = true;
    try (Cursor cursor = main.cursor(KeyRange.prefix(prefix))) {
      for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
        byte[] key = cursor.key();
        if (count++ < ROWS_SHOWN) {
          table.row(shown(key, 20), shown(cursor.value(), 55));
        }
        ordered &=
            Arrays.equals(Arrays.copyOf(key, prefix.length), prefix)
                && Arrays.compareUnsigned(previous, key) < 0;
        previous = key;
      }
    }
    narrator.table(table);
    narrator.claim(
        ordered && count > 0,
        Amounts.count(count, "row")
            + " with the prefix "
            + ByteText.TEXT.line(prefix)
            + ", in key order");
  }

  private void batch() {
    narrator.tell("give Germany the euro, delete the Deutsche Mark, post a notice");
    Keyspace countries = store.keyspace("countries");
    Keyspace currencies = store.keyspace("currencies");
    Keyspace notices = store.keyspace(NOTICES, KeyspaceOptions.of(EngineKind.HASH));
    byte[] key = bytes("DE");
    byte[] germany = bytes("{\"code\":\"DE\",\"name\":\"Germany\",\"currency\":\"EUR\"}");
    byte[] notice = bytes("EUR replaces DEM");
    long before = store.stats().visibleThrough();
    store.write(
        new WriteBatch()
            .put(countries, key, germany)
            .delete(currencies, bytes("DEM"))
            .put(notices, key, notice),
        Durability.SYNC);
    long after = store.stats().visibleThrough();
    narrator.claim(
        after == before + 1
            && store.stats().durableThrough() >= after
            && Arrays.equals(countries.get(key), germany)
            && Arrays.equals(notices.get(key), notice)
            && currencies.get(bytes("DEM")) == null,
        "all three changes are durable in commit " + Amounts.count(after));
  }

  private void snapshot() {
    long count = main.count();
    long added = (long) WRITERS * WRITES;
    try (Snapshot snapshot = store.snapshot()) {
      KeyspaceView then = main.at(snapshot);
      List<Thread> writers =
          IntStream.range(0, WRITERS)
              .mapToObj(i -> Thread.ofPlatform().start(() -> write(i)))
              .toList();
      main.delete(first.key(), Durability.NONE);
      boolean unchanged = then.count() == count;
      writers.forEach(Reading::join);
      long now = main.count();
      narrator.tell(
          "concurrently: " + Amounts.count(added) + " puts from two threads, and one delete");
      narrator.claim(
          unchanged
              && then.count() == count
              && Arrays.equals(then.get(first.key()), first.value())
              && now == count + added - 1,
          "the snapshot still has "
              + Amounts.count(count, "row")
              + "; the keyspace has "
              + Amounts.count(now));
    }
    store.write(
        new WriteBatch()
            .put(main, first.key(), first.value())
            .deleteRange(main, KeyRange.prefix(new byte[] {SCRATCH})));
    narrator.claim(main.count() == count, "one commit undid those writes");
  }

  private void write(int writer) {
    for (int n = 0; n < WRITES; n++) {
      main.put(
          ByteBuffer.allocate(1 + Integer.BYTES).put(SCRATCH).putInt(writer * WRITES + n).array(),
          bytes("{}"),
          Durability.NONE);
    }
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

package dev.varve.sql.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Retries add each row once, wherever the earlier attempts stopped.
final class ResumableRowsTest {
  private static final long FAILS = Long.MIN_VALUE;

  @AutoClose private final Database database = Database.inMemory();
  private final Session session = ToolSession.open(database);

  /// Rows of one number. The table rejects negative ones, and [#FAILS] is an I/O error.
  private static final class Numbers implements ResumableRows.Source {
    private final long[] values;
    private final boolean strict;
    private int index = -1;
    private boolean rejected;

    Numbers(long[] values, boolean strict) {
      this.values = values;
      this.strict = strict;
    }

    @Override
    public boolean advance() throws IOException {
      if (++index < values.length && values[index] == FAILS) {
        throw new IOException("the device failed");
      }
      return index < values.length;
    }

    @Override
    public long position() {
      return index;
    }

    @Override
    public long fingerprint() {
      Fingerprint hash = new Fingerprint();
      hash.add(values[index]);
      return hash.value();
    }

    @Override
    public Object[] values() {
      return new Object[] {values[index]};
    }

    @Override
    public boolean skip(long line, SqlException cause) {
      rejected = true;
      return !strict;
    }

    @Override
    public boolean hasRejected() {
      return rejected;
    }

    @Override
    public void rewind() {
      index = -1;
    }
  }

  @BeforeEach
  void createTable() {
    session.execute("CREATE TABLE t (n bigint CHECK (n >= 0)) WITH (engine = 'rbtree')");
  }

  private ResumableRows load(boolean strict, long... values) throws IOException {
    ResumableRows rows =
        new ResumableRows(database.store(), new Numbers(values, strict), null, _ -> {});
    new TableLoader(session, "t")
        .load(List.of(new Column("n", SqlType.BIGINT, 0)), List.of(), null, rows, _ -> {});
    return rows;
  }

  private void assertTableHas(String message, long... values) {
    assertEquals(
        Arrays.stream(values).sorted().boxed().toList(),
        session.execute("SELECT n FROM t ORDER BY n").toList().stream()
            .map(List::getFirst)
            .toList(),
        message);
  }

  private Keyspace records() {
    return database.store().layerKeyspaces("sql").get("loads");
  }

  @Test
  @Tag("slow")
  void rows_corrected_in_any_order_are_added_once() throws IOException {
    for (int seed = 0; seed < 60; seed++) {
      Random random = new Random(seed);
      long[] right = random.longs(1 + random.nextInt(60), 1, seed % 2 == 0 ? 4 : 1000).toArray();
      long[] input = Arrays.stream(right).map(n -> random.nextInt(5) == 0 ? -n : n).toArray();
      while (!Arrays.equals(input, right)) {
        load(random.nextBoolean(), input);
        Arrays.setAll(input, i -> random.nextBoolean() ? right[i] : input[i]);
      }
      load(false, right);
      assertTableHas("seed " + seed, right);
      assertTrue(records().isEmpty(), "seed " + seed);
      session.execute("TRUNCATE t");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_long_load_rejects_and_resumes_alike_with_a_second_thread(boolean threaded)
      throws IOException {
    Tuning tuning = new Tuning(Map.of(), threaded ? Set.of() : Set.of(Shortcut.LOAD_THREAD));
    try (Store store = Varve.inMemory();
        Database tuned =
            Database.through(
                new Storage() {
                  @Override
                  public Store store() {
                    return store;
                  }

                  @Override
                  public Tuning tuning() {
                    return tuning;
                  }
                });
        Session own = ToolSession.open(tuned)) {
      own.execute("CREATE TABLE t (n bigint CHECK (n >= 0))");
      long[] right = LongStream.rangeClosed(1, 14_000).toArray();
      long[] wrong = Arrays.stream(right).map(n -> n > 11_000 && n % 700 == 0 ? -n : n).toArray();
      List<List<?>> sums = new ArrayList<>();
      for (Numbers input :
          List.of(new Numbers(wrong, true), new Numbers(wrong, false), new Numbers(right, true))) {
        new TableLoader(own, "t")
            .load(
                List.of(new Column("n", SqlType.BIGINT, 0)),
                List.of(),
                null,
                new ResumableRows(store, input, null, _ -> {}),
                _ -> {});
        sums.add(own.execute("SELECT count(*), count(DISTINCT n), max(n) FROM t").toList().get(0));
      }
      assertEquals(
          "[[11199, 11199, 11199], [13995, 13995, 13999], [14000, 14000, 14000]]", sums.toString());
      assertTrue(tuning.marks.wasHit(Shortcut.LOAD_THREAD));
    }
  }

  @Test
  void a_load_that_failed_after_a_commit_continues() throws IOException {
    long[] values = LongStream.range(0, 20_100).toArray();
    values[20_050] = FAILS;
    assertThrows(IOException.class, () -> load(false, values));
    values[20_050] = 7;
    assertTrue(load(false, values).resumed() > 0);
    assertTableHas("", values);
  }

  @Test
  @Tag("slow")
  void the_record_stays_small_if_many_rows_are_rejected() throws IOException {
    long[] values = LongStream.range(1, 9001).map(n -> n % 2 == 0 ? -n : n).toArray();
    load(false, values);
    assertTrue(records().stats().valueBytes() < 100_000);
    assertTrue(load(false, values).rejectedEarlier() > 0);
    assertTableHas("", Arrays.stream(values).filter(n -> n > 0).toArray());
  }

  @Test
  void the_stored_form_is_fixed() throws IOException {
    load(false, -1, 5);
    byte[] stored = records().first().value();
    assertEquals(
        "01"
            + "0000000000000001".repeat(3)
            + "0000000000000000"
            + "fd611db58951ad8d"
            + "0000000000000001"
            + "fd611db58951ad8d",
        HexFormat.of().formatHex(stored));
    for (int length = 0; length < stored.length; length++) {
      assertNull(UnfinishedLoad.parse(Arrays.copyOf(stored, length)));
    }
  }
}

package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.format.FormatPage;
import dev.varve.kv.Isolation;
import dev.varve.kv.Store;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.upgrade.Upgrade;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rows decode to what was stored, and index ranges select what comparisons select.
class EncodingTest {
  private static final List<Object> NUMBERS =
      List.of(
          0L,
          1L,
          -129L,
          2.5,
          -0.5,
          1e30,
          Double.NaN,
          Double.NEGATIVE_INFINITY,
          new BigDecimal("1.005"),
          new BigDecimal("-1e40"));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bigint|0|-1|127|128|-128|-129|2|3|9223372036854775807|-9223372036854775808",
        "numeric(9,2)|0|1|1.01|-0.5|2.5",
        "numeric|0.00|1.0|1.005|-1e40|1e-30",
        "double|-0|2.5|NaN|inf|-inf|1e-300",
        "real|0.1|2.5|-1",
        "text||a|a\0|a\0b|ab|\uffff|😀|fifteen letters|fifteen letterz|sixteen letters.",
        "bytea|\\x|\\x00|\\xff|\\xffff",
        "bool|t|f",
        "date|0001-01-01|1969-12-31|9999-12-31",
        "time|00:00|23:59:59.999999",
        "timestamp|1969-12-31 23:59:59.5|2026-01-01",
        "timestamptz|2026-01-01 00:00+02|2026-01-01",
        "interval|1 mon|29 days|-1 s|721 h",
        "json|1|[]|\"a\"",
        "point|(1,2)|(1,2,-3)|(-1,0)",
        "uuid|00000000-0000-0000-8000-000000000000|00000000-0000-0000-0000-000000000001|ffffffff-0000-0000-0000-000000000000"
      })
  @Tag("slow")
  void ranges_match_comparisons(String sample) {
    String[] parts = sample.split("\\|", -1);
    try (Store store = Varve.inMemory()) {
      try (Database database = Database.on(store);
          Session session = database.session()) {
        run(session, "CREATE TABLE t (v " + parts[0] + ", pad TEXT, n INT)");
        run(session, "CREATE INDEX ON t (v)");
        run(session, "CREATE INDEX ON t (v DESC, n)");
      }
      SqlStore tables =
          new SqlStore(
              () -> store,
              new Upgrade(() -> store, new FunctionRegistry()),
              _ ->
                  (_, _) -> {
                    throw new AssertionError();
                  });
      Table table = tables.schema().table("t");
      SqlType type = table.columns().getFirst().type();
      List<Object> values =
          new ArrayList<>(Stream.of(parts).skip(1).map(text -> Casts.convert(text, type)).toList());
      values.add(null);
      List<Object> bounds =
          Stream.concat(values.stream(), type.isNumeric() ? NUMBERS.stream() : Stream.empty())
              .toList();
      List<Object> stored = new ArrayList<>();
      Random random = new Random(1);
      // The second round reads uncommitted rows mixed with committed ones.
      for (int round = 0; round < 2; round++) {
        try (SqlTransaction transaction =
            tables.begin(Isolation.SNAPSHOT, false, new Interrupts())) {
          transaction.run(
              0,
              context -> {
                for (int i = 0; i < 200; i++) {
                  stored.add(values.get(random.nextInt(values.size())));
                  TableWriter.of(context, table)
                      .insert(
                          new Object[] {
                            stored.getLast(), "x".repeat(stored.size()), stored.size() - 1L
                          });
                }
                context.advance();
                for (int i = 0; i < 50; i++) {
                  checkRange(context, table, stored, bounds, random);
                }
                return true;
              });
          transaction.commit();
        }
      }
    }
  }

  private static void checkRange(
      StatementContext context,
      Table table,
      List<Object> stored,
      List<Object> bounds,
      Random random) {
    Object low = bounds.get(random.nextInt(bounds.size()));
    boolean equality = low != null && random.nextInt(4) == 0;
    IndexRange range =
        equality
            ? new IndexRange(new Object[0], low, true, low, true)
            : new IndexRange(
                new Object[0],
                low,
                random.nextBoolean(),
                bounds.get(random.nextInt(bounds.size())),
                random.nextBoolean());
    Index index = table.indexes().get(random.nextInt(2));
    boolean reverse = random.nextBoolean();
    List<Object> expected =
        stored.stream()
            .filter(v ->
                within(v, low, range.lowInclusive(), 1)
                    && within(v, range.high(), range.highInclusive(), -1))
            .sorted(Comparator.nullsLast(Values::compare))
            .toList();
    List<Object> actual = new ArrayList<>();
    ColumnVector[] batch = {
      new ColumnVector(SqlType.INTEGER, 99), new ColumnVector(table.columns().getFirst().type(), 99)
    };
    try (RowCursor cursor =
        context
            .reads()
            .scan(
                table,
                index,
                equality ? IndexRange.equalTo(low) : range,
                reverse,
                new int[] {2, 0})) {
      for (int count; (count = cursor.nextBatch(batch, 99)) > 0; ) {
        for (int i = 0; i < count; i++) {
          actual.add(batch[1].get(i));
          assertTrue(Objects.deepEquals(stored.get((int) batch[0].longs[i]), actual.getLast()));
        }
      }
    }
    assertArrayEquals(
        (reverse == index.descending().getFirst() ? expected : expected.reversed()).toArray(),
        actual.toArray(),
        range.toString());
  }

  private static boolean within(Object value, Object bound, boolean inclusive, int sign) {
    return bound == null
        || (value != null && sign * Values.compare(value, bound) >= (inclusive ? 0 : 1));
  }

  @Test
  void stored_bytes_are_those_of_the_format_page() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(session, "CREATE TABLE t (id INT PRIMARY KEY, n INT, s TEXT UNIQUE)");
      run(session, "INSERT INTO t VALUES (300, NULL, 'hi')");
      FormatPage.read("sql")
          .requireEntries("entries", database.store().layerKeyspaces("sql").get("btree"));
    }
  }
}

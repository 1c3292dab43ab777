package dev.varve.lifetime.load;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.lifetime.site.Sql;
import java.sql.SQLException;
import java.util.Map;
import java.util.Random;
import java.util.function.LongSupplier;

/// Numbers one writer's transactions with a counter that each of them raises in the database. Every
/// transaction thereby checks that the acknowledged ones before it are there.
final class Count {
  /// The rest of the transaction with a number.
  interface Body {
    void write(long number) throws Exception;
  }

  final String writer;
  private volatile long acknowledged;
  private volatile long attempted;

  Count(String writer, long initial) {
    this.writer = writer;
    acknowledged = initial;
    attempted = initial;
  }

  long acknowledged() {
    return acknowledged;
  }

  /// Returns the number of any acknowledged transaction.
  long any(Random random) {
    return 1 + random.nextLong(acknowledged);
  }

  void transact(Sql sql, Body body) throws Exception {
    sql.run("BEGIN");
    long number = sql.number("UPDATE progress SET n = n + 1 WHERE writer = ? RETURNING n", writer);
    check(number - 1, acknowledged);
    body.write(number);
    attempted = number;
    sql.run("COMMIT");
    acknowledged = number;
  }

  /// Runs a write that returns the raised counter.
  void raise(LongSupplier write) {
    long sent = attempted;
    attempted = sent + 1;
    long number = write.getAsLong();
    check(number, acknowledged + 1);
    acknowledged = number;
    attempted = number;
  }

  /// Returns the stored count, which must cover the writer's entry in `floors`.
  long read(Sql sql, Map<String, Long> floors) throws SQLException {
    long stored = sql.number("SELECT n FROM progress WHERE writer = ?", writer);
    check(stored, floors.get(writer));
    return stored;
  }

  void check(long stored, long floor) {
    assertTrue(stored >= floor, () -> "%s lost commits: %d of %d".formatted(writer, stored, floor));
    assertTrue(
        stored <= attempted,
        () -> "%s has %d commits, but sent %d".formatted(writer, stored, attempted));
  }
}

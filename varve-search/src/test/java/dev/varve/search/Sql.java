package dev.varve.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/// A database and a session, with results as text.
public record Sql(Database database, Session session) implements AutoCloseable {
  public Sql() {
    this(Database.inMemory());
  }

  public Sql(Database database) {
    this(database, database.session());
  }

  /// Returns another handle and session on the same store.
  Sql other() {
    return new Sql(Database.on(database.store()));
  }

  List<List<Object>> rows(String sql, Object... parameters) {
    try (SqlResult result = session.execute(sql, parameters)) {
      return result.toList();
    }
  }

  public List<Long> ids(String sql, Object... parameters) {
    return rows(sql, parameters).stream().map(row -> (Long) row.getFirst()).toList();
  }

  public String run(String sql, Object... parameters) {
    return rows(sql, parameters).stream()
        .flatMap(List::stream)
        .map(String::valueOf)
        .collect(Collectors.joining(" "));
  }

  void rejects(String message, String sql, Object... parameters) {
    SqlException failure = assertThrows(SqlException.class, () -> run(sql, parameters));
    assertTrue(failure.getMessage().contains(message), failure.getMessage());
  }

  void plans(String part, String sql, Object... parameters) {
    String plan = run("EXPLAIN " + sql, parameters);
    assertTrue(plan.contains(part), plan);
  }

  public void load(String insert, int count, IntFunction<Object[]> row) {

    for (int first = 0; first < count; first += 500) {
      session.begin();
      for (int i = first; i < Math.min(count, first + 500); i++) {
        session.execute(insert, row.apply(i)).close();
      }
      session.commit();
    }
  }

  long optimize(String index) {
    return ids("SELECT optimize_index(?)", index).getFirst();
  }

  public Keyspace stored() {
    return database.store().findLayerKeyspace("sql", "btree").orElseThrow();
  }

  /// Returns the keys of an index's change records (0), manifest (1) or blocks (2).
  public KeyRange keys(String index, int part) {
    int space =
        session.schema().findIndexOwner(index).indexes().stream()
            .filter(i -> i.name().equals(index))
            .findAny()
            .orElseThrow()
            .space()
            .id();
    return KeyRange.prefix(new byte[] {(byte) space, (byte) part});
  }

  public void verify() {
    assertEquals(List.of(), database.verify().problems());
  }

  @Override
  public void close() {
    database.close();
  }
}

package dev.varve.lifetime.load;

import dev.varve.lifetime.site.Sql;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/// A shop whose orders add up to what its accounts have spent.
public final class Orders {
  final List<Count> counts = List.of(new Count("orders-0", 1000), new Count("orders-1", 1000));

  /// The partition of `audit` for new rows.
  public volatile int period;

  void place(Client client, Count count) throws Exception {
    Sql sql = client.sql;
    int account = 1 + client.random.nextInt(1000);
    count.transact(
        sql,
        n -> {
          sql.expect(1, "UPDATE accounts SET spent = spent + ? WHERE id = ?", totalOf(n), account);
          sql.run(
              "INSERT INTO orders (writer, n, account, total, details) VALUES (?, ?, ?, ?,"
                  + " jsonb_build_object('code', md5(?)))",
              count.writer,
              n,
              account,
              totalOf(n),
              "order " + n);
          sql.run(
              "INSERT INTO audit (period, entry) VALUES (?, ?)", period, count.writer + " " + n);
        });
  }

  private static long totalOf(long number) {
    return number % 97 + 1;
  }

  void look(Client client) throws SQLException {
    Count count = counts.get(client.random.nextInt(counts.size()));
    long n = count.any(client.random);
    client.sql.expect(
        totalOf(n), "SELECT total FROM orders WHERE writer = ? AND n = ?", count.writer, n);
    client.sql.expect(
        0,
        "SELECT spent - (SELECT sum(total) FROM orders WHERE account = a.id) FROM accounts a WHERE"
            + " id = ?",
        1 + client.random.nextInt(1000));
  }

  public void audit(Sql snapshot, Map<String, Long> floors) throws SQLException {
    for (Count count : counts) {
      snapshot.expect(
          count.read(snapshot, floors),
          "SELECT count(*) FROM orders WHERE writer = ? AND total = n % 97 + 1",
          count.writer);
    }
    snapshot.expect(
        1000,
        "SELECT count(*) FROM accounts JOIN (SELECT account, sum(total) FROM orders GROUP BY 1) o"
            + " ON account = id AND sum = spent");
  }
}

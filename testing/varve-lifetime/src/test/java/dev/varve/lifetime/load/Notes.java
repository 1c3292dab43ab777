package dev.varve.lifetime.load;

import dev.varve.lifetime.site.Sql;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// Text and vector search. Each note has a word of its own.
final class Notes {
  private static final List<String> WORDS =
      List.of("red mug", "blue door", "red chair", "low battery");

  final Count count = new Count("notes", 500);

  private static String textOf(long id, Random random) {
    return WORDS.get(random.nextInt(WORDS.size())) + " w" + id;
  }

  private static String placeOf(long id) {
    return List.of(id % 31, id % 37, id % 41, id % 43).toString();
  }

  void write(Client client) throws Exception {
    long old = count.any(client.random);
    count.transact(
        client.sql,
        n -> {
          client.sql.run(
              "INSERT INTO notes VALUES (?, ?, ?::vector)",
              n,
              textOf(n, client.random),
              placeOf(n));
          client.sql.expect(
              1, "UPDATE notes SET body = ? WHERE id = ?", textOf(old, client.random), old);
        });
  }

  void search(Client client) throws SQLException {
    long id = client.random.nextBoolean() ? count.acknowledged() : count.any(client.random);
    client.sql.expect(id, "SELECT id FROM notes WHERE MATCH(body) AGAINST(?)", "w" + id);
    client.sql.expect(
        10,
        "SELECT count(DISTINCT id) FROM (SELECT id, body FROM notes WHERE MATCH(body)"
            + " AGAINST('red') ORDER BY place <-> ?::vector LIMIT 10) hits WHERE body LIKE 'red %'",
        placeOf(id));
  }

  void audit(Sql snapshot, Map<String, Long> floors) throws SQLException {
    snapshot.expect(
        count.read(snapshot, floors),
        "SELECT count(*) FROM notes WHERE MATCH(body) AGAINST('red blue low')");
  }
}

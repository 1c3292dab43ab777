package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Isolation;
import dev.varve.testing.Samples;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs [ConcurrencyTest] under random thresholds, with a restart around each concurrent phase.
@ParameterizedClass
@MethodSource("seeds")
@Tag("slow")
class RestartingConcurrencyTest extends ConcurrencyTest {
  /// `#` is the id of a row that may exist, and `@` a length.
  private static final List<String> CHANGES =
      List.of(
          "UPDATE post SET views = views + 1 WHERE id >= # - 1 AND id <= #",
          "UPDATE post SET body = repeat('b', @), image = repeat('i', @)::bytea, size = @ WHERE id"
              + " = #",
          "UPDATE post SET slug = gen_random_uuid() WHERE id = #",
          "INSERT INTO post (slug, body, image, size) SELECT slug, '', '', 0 FROM post WHERE id = #"
              + " ON CONFLICT (slug) DO UPDATE SET slug = gen_random_uuid(), views = post.views +"
              + " 1",
          "DELETE FROM post WHERE id = #",
          "SELECT md5(body), md5(image) FROM post WHERE id = # FOR UPDATE");

  @Parameter long seed;
  private RestartingStore disk;

  static LongStream seeds() {
    return LongStream.range(0, Integer.getInteger("varve.seeds", Samples.size(1, 8)))
        .map(n -> Samples.seed() + n);
  }

  @Override
  Database open() {
    disk = new RestartingStore(seed);
    return disk.database();
  }

  /// At the minimums, each write can become a file.
  @Override
  int defaultRounds() {
    return 20;
  }

  @Override
  int indexedRows() {
    return 200;
  }

  @Override
  void pause() {
    disk.restart(database);
    use(disk.database());
  }

  @AfterEach
  @Override
  void verify() {
    try (RestartingStore _ = disk) {
      super.verify();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"READ_COMMITTED", "SNAPSHOT", "SERIALIZABLE"})
  void long_values_and_serials_survive_a_kill_among_writers(Isolation level) throws Exception {
    Scripts.check(
        database,
        """
        CREATE TABLE post (id serial PRIMARY KEY, slug uuid UNIQUE DEFAULT gen_random_uuid(), \
          views int DEFAULT 0, body text, image bytea, size int)
        CREATE INDEX ON post (md5(body), md5(image))
        CREATE TABLE history (id bigint GENERATED ALWAYS AS IDENTITY UNIQUE, whole boolean)
        CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN INSERT INTO history \
          (whole) VALUES (length(OLD.body) = OLD.size AND length(OLD.image) = OLD.size); \
          RETURN NULL; END$$
        CREATE TRIGGER keep AFTER DELETE ON post FOR EACH ROW EXECUTE FUNCTION keep()
        """);
    for (int round = 0; round < 3; round++) {
      Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
      AtomicReference<Killed> killed = new AtomicReference<>();
      Random shared = new Random(seed + round);
      parallel(
          3,
          level,
          (session, id) -> {
            for (int step = 0; step < 30; step++) {
              long added = write(session, shared);
              assertTrue(acknowledged.add(added));
              if (id == 0 && step == 15) {
                killed.set(new Killed(added, disk.image()));
              }
            }
          });
      disk.continueOn(killed.get().image, database);
      use(disk.database());
      assertEquals(List.of(), database.verify().problems());
      assertEquals(List.of(), database.verify().notices());
      assertTrue(write(main, shared) > killed.get().lastId);
      Scripts.check(
          database,
          """
          SELECT count(*) FROM post WHERE length(body) <> size OR length(image) <> size => 0
          SELECT count(*) FROM history WHERE NOT whole => 0
          """);
    }
  }

  private record Killed(long lastId, MemoryFileSystem image) {}

  /// Adds a post and changes recent ones. Returns its id.
  private static long write(Session session, Random random) {
    String size = "" + List.of(0, 40, 3000, 9000).get(random.nextInt(4));
    long[] id = {0};
    retry(
        session,
        () -> {
          id[0] =
              Long.parseLong(
                  run(
                      session,
                      "INSERT INTO post (body, image, size) VALUES (repeat('a', @), repeat('h', @)::bytea, @) RETURNING id"
                          .replace("@", size)));
          for (int n = 0; n < 2; n++) {
            run(
                session,
                CHANGES
                    .get(random.nextInt(CHANGES.size()))
                    .replace("#", "" + (id[0] - random.nextInt(6)))
                    .replace("@", size));
          }
        });
    return id[0];
  }
}

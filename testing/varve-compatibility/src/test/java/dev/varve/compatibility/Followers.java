package dev.varve.compatibility;

import static dev.varve.compatibility.SqlClient.run;

import dev.varve.Varve;
import dev.varve.sql.session.Database;
import dev.varve.sync.Sync;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;

/// The fixture of a base and two stores that follow it: one through a subscription, and a device
/// that receives a table. Both lack the base's last round of changes.
final class Followers {
  static final String FILE = "followers.zip.xz";
  static final String SUBSCRIBER = "subscriber";
  static final String DEVICE = "device";

  /// The subscription stores the base's address.
  private static final int PORT = FixtureHost.BASE_PORT + 19;

  /// `visits` has no key, so it would show a change that is applied twice.
  private static final String SCHEMA =
      """
      CREATE TABLE zones (id int PRIMARY KEY, site text, speed numeric);
      CREATE TABLE visits (round int)\
      """;

  private static final String OFFERS =
      """
      CREATE USER follower REPLICATION PASSWORD 'fixture';
      GRANT SELECT ON zones, visits TO follower;
      CREATE PUBLICATION maps FOR TABLE zones, visits;
      SELECT sync_publish('follower', 'north', 'zones', 'site = $1')\
      """;

  private static final String ROUND =
      """
      INSERT INTO zones SELECT g, (ARRAY['north', 'south'])[g % 2 + 1], g * 0.5
        FROM generate_series(#0, #9) g;
      UPDATE zones SET site = 'north', speed = speed + 1 WHERE id % 10 = #;
      DELETE FROM zones WHERE id % 10 = # + 5;
      INSERT INTO visits VALUES (#)\
      """;

  private Followers() {}

  static void write(Release release, Path directory) throws Exception {
    try (Standalone base = serve(directory)) {
      run(base.database(), SCHEMA + ";\n" + OFFERS);
      change(base, 1);
      try (Database subscriber = Fleet.open(directory.resolve(SUBSCRIBER));
          Database device = Fleet.open(directory.resolve(DEVICE))) {
        run(subscriber, SCHEMA);
        run(
            subscriber,
            """
            CREATE SUBSCRIPTION maps CONNECTION 'host=%s port=%d dbname=varve user=follower \
            password=fixture' PUBLICATION maps\
            """
                .formatted(FixtureHost.NAME, PORT));
        awaitEqual(base, subscriber);
        change(base, 2);
        awaitEqual(base, subscriber);
        receive(device);
      }
      change(base, 3);
    }
    release.pack(FILE, directory);
  }

  static Standalone serve(Path directory) throws Exception {
    return new Standalone(
        Varve.open(directory.resolve(Fleet.BASE), Standalone.OPTIONS),
        Deployment.config()
            .with("bind", FixtureHost.address().getHostAddress())
            .with("pg-port", Integer.toString(PORT)));
  }

  static void change(Standalone base, int round) throws SQLException {
    run(base.database(), ROUND.replace("#", Integer.toString(round)));
  }

  static void receive(Database device) {
    try (Sync sync =
        Sync.to("postgresql://follower@" + FixtureHost.NAME + ":" + PORT + "/varve?sslmode=disable")
            .as("north")
            .password("fixture")
            .receive("zones")
            .timeout(Waits.LIMIT)
            .open(device)) {
      sync.once();
    }
  }

  static void awaitEqual(Standalone base, Database subscriber) throws Exception {
    for (String rows : List.of("TABLE zones ORDER BY id", "TABLE visits ORDER BY round")) {
      List<String> expected = run(base.database(), rows);
      Waits.untilNo(
          () ->
              run(subscriber, rows).equals(expected)
                  ? null
                  : List.of(run(subscriber, rows), run(subscriber, "TABLE pg_stat_subscription")));
    }
  }
}

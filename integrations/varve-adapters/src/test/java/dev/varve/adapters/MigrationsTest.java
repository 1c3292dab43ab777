package dev.varve.adapters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.SQLException;
import java.util.List;
import liquibase.Liquibase;
import liquibase.Scope;
import liquibase.UpdateSummaryEnum;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.ClassLoaderResourceAccessor;
import liquibase.snapshot.DatabaseSnapshot;
import liquibase.snapshot.SnapshotControl;
import liquibase.snapshot.SnapshotGeneratorFactory;
import liquibase.structure.core.ForeignKey;
import liquibase.structure.core.Sequence;
import liquibase.structure.core.View;
import liquibase.ui.LoggerUIService;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs Flyway and Liquibase.
@Tag("acceptance")
class MigrationsTest {
  private static final String TABLES =
      "SELECT table_name FROM information_schema.tables WHERE table_schema = 'public' ORDER BY 1";

  @BeforeAll
  static void stayOffline() {
    System.setProperty("liquibase.analytics.enabled", "false");
  }

  @ParameterizedTest
  @EnumSource
  void flyway_migrates_once_rolls_back_a_failure_and_cleans(Target target) throws SQLException {
    try (Target.Open db = target.open()) {
      FluentConfiguration flyway =
          Flyway.configure()
              .dataSource(db.url(), null, null)
              .locations("classpath:flyway")
              .cleanDisabled(false)
              .target("2");
      assertEquals(2, flyway.load().migrate().migrationsExecuted);
      assertEquals(0, flyway.load().migrate().migrationsExecuted);
      assertEquals(List.of("VAN"), db.query("SELECT name FROM lake"));
      assertThrows(FlywayException.class, () -> flyway.target("3").load().migrate());
      assertEquals(List.of("flyway_schema_history", "lake", "names"), db.query(TABLES));
      flyway.load().clean();
      assertEquals(List.of(), db.query(TABLES));
      assertEquals(2, flyway.target("2").load().migrate().migrationsExecuted);
    }
  }

  private static Liquibase liquibase(Target.Open db) throws Exception {
    Liquibase liquibase =
        new Liquibase(
            "liquibase/changes.yaml",
            new ClassLoaderResourceAccessor(),
            new JdbcConnection(db.connect()));
    liquibase.setShowSummary(UpdateSummaryEnum.OFF);
    return liquibase;
  }

  @ParameterizedTest
  @EnumSource
  void liquibase_starts_twice_reads_the_schema_and_rolls_back(Target target) throws Exception {
    try (Target.Open db = target.open()) {
      Scope.child(Scope.Attr.ui, new LoggerUIService(), () -> migrate(db));
    }
  }

  private static void migrate(Target.Open db) throws Exception {
    for (int start = 0; start < 2; start++) {
      try (Liquibase liquibase = liquibase(db)) {
        liquibase.update("");
      }
    }
    assertEquals(List.of("1"), db.query("SELECT id FROM lake"));
    try (Liquibase liquibase = liquibase(db)) {
      var database = liquibase.getDatabase();
      DatabaseSnapshot snapshot =
          SnapshotGeneratorFactory.getInstance()
              .createSnapshot(database.getDefaultSchema(), database, new SnapshotControl(database));
      assertEquals(1, snapshot.get(ForeignKey.class).size());
      assertEquals(1, snapshot.get(View.class).size());
      assertTrue(snapshot.get(Sequence.class).stream().anyMatch(s -> s.getName().equals("labels")));
      liquibase.rollback(1, "");
      assertEquals(List.of("databasechangelog", "databasechangeloglock", "lake"), db.query(TABLES));
    }
  }
}

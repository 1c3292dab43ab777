package dev.varve.adapters;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import jakarta.persistence.LockModeType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.hibernate.ScrollMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.cfg.Configuration;
import org.hibernate.exception.ConstraintViolationException;
import org.hibernate.type.SqlTypes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("acceptance")
class HibernateTest {
  private static final Instant TAKEN = Instant.parse("2024-02-29T10:11:12.131415Z");

  @Entity(name = "Lake")
  static class Lake {
    @Id @GeneratedValue Long id;
    @Version int version;

    @Column(unique = true)
    String name;
  }

  @Entity(name = "Core")
  static class Core {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    Long id;

    @ManyToOne Lake lake;
    BigDecimal depth;
    Instant taken = TAKEN;
    UUID label = new UUID(1, 2);
    List<String> tags = new ArrayList<>(List.of("clay", "silt"));
    @Lob String notes = "laminated";
    @Lob byte[] scan = {1, 2, 3};

    @JdbcTypeCode(SqlTypes.JSON)
    String readings = "{\"ph\": 7}";

    @JdbcTypeCode(SqlTypes.INTERVAL_SECOND)
    Duration drilling = Duration.ofMinutes(90);
  }

  private static SessionFactory open(Target.Open db, String action) {
    Configuration configuration =
        new Configuration()
            .addAnnotatedClasses(Lake.class, Core.class)
            .setProperty("hibernate.hbm2ddl.auto", action)
            .setProperty("hibernate.hbm2ddl.halt_on_error", true);
    configuration.getProperties().put("jakarta.persistence.nonJtaDataSource", db.source());
    return configuration.buildSessionFactory();
  }

  private static Lake addLake(Session session, String name) {
    Lake lake = new Lake();
    lake.name = name;
    session.persist(lake);
    for (int i = 1; i <= 3; i++) {
      Core core = new Core();
      core.lake = lake;
      core.depth = BigDecimal.valueOf(i);
      session.persist(core);
    }
    return lake;
  }

  private static void assertDefaultValues(Core core) {
    Core expected = new Core();
    assertEquals(
        List.of(expected.taken, expected.label, expected.tags, expected.notes),
        List.of(core.taken, core.label, core.tags, core.notes));
    assertEquals(expected.readings, core.readings);
    assertEquals(expected.drilling, core.drilling);
    assertArrayEquals(expected.scan, core.scan);
  }

  @ParameterizedTest
  @EnumSource
  void maps_queries_and_updates_the_schema(Target target) throws SQLException {
    try (Target.Open db = target.open()) {
      try (SessionFactory sessions = open(db, "update")) {
        long id = sessions.fromTransaction(session -> addLake(session, "Van").id);
        sessions.inTransaction(
            session -> {
              session.find(Lake.class, id, LockModeType.PESSIMISTIC_WRITE).name = "Suigetsu";
              String delete = "delete Core where lake.name = 'Suigetsu' and depth < 2";
              assertEquals(1, session.createMutationQuery(delete).executeUpdate());
              assertArrayEquals(
                  new Integer[] {1},
                  (Integer[])
                      session.createNativeQuery("SELECT ARRAY[1]", Object.class).uniqueResult());
              String query = "from Core where length(notes) = 9 order by depth";
              try (var cores =
                  session.createQuery(query, Core.class).scroll(ScrollMode.SCROLL_INSENSITIVE)) {
                cores.last();
                assertEquals(new BigDecimal("3.00"), cores.get().depth);
                assertDefaultValues(cores.get());
              }
            });
        var violation =
            assertThrows(
                ConstraintViolationException.class,
                () -> sessions.inTransaction(session -> addLake(session, "Suigetsu")));
        assertEquals(
            db.query("SELECT conname FROM pg_constraint WHERE contype = 'u'"),
            List.of(violation.getConstraintName()));
      }
      db.execute("ALTER TABLE core DROP COLUMN taken");
      open(db, "update").close();
      open(db, "validate").close();
    }
  }

  @Test
  void embedded_driver_uses_the_large_objects_of_a_schema_for_postgresql() throws SQLException {
    try (Target.Open db = Target.EMBEDDED.open()) {
      open(db, "create-only").close();
      db.execute("ALTER TABLE core DROP notes, DROP scan, ADD notes oid, ADD scan oid");
      try (SessionFactory sessions = open(db, "validate")) {
        sessions.inTransaction(session -> addLake(session, "Van"));
        sessions.inTransaction(session -> assertDefaultValues(session.find(Core.class, 1)));
      }
      assertEquals(List.of("3"), db.query("SELECT length(lo_get(scan)) FROM core WHERE id = 1"));
    }
  }
}

package dev.varve.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.sql.script.ReferencePostgres;
import dev.varve.sql.script.ScriptSection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Dumps the database that each section of a SQL script leaves, and reloads it into Varve and
/// PostgreSQL.
@Tag("acceptance")
final class DumpRoundTripTest {
  private static final Path NEW = Path.of(System.getenv().getOrDefault("VARVE_PG_BIN", ""));
  private static final Path OLD =
      Path.of(System.getenv().getOrDefault("VARVE_PG15_BIN", "/usr/lib/postgresql/15/bin"));
  private static ReferencePostgres postgres;
  @TempDir Path scratch;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    postgres = new ReferencePostgres(directory);
  }

  @AfterAll
  static void stop() throws IOException {
    postgres.close();
  }

  static List<ScriptSection> sections() throws IOException {
    return ScriptSection.all().stream()
        .filter(each -> each.toString().matches(System.getProperty("varve.section", ".*")))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("sections")
  void a_reloaded_dump_equals_its_source(ScriptSection section) throws Exception {
    Map<String, String> dumps = new LinkedHashMap<>();
    List<String> expected;
    try (Store store = Varve.inMemory()) {
      section.play(store);
      try (VarveServer server = PgEndpoint.serve(store, 0)) {
        PgEndpoint source = PgEndpoint.of(server);
        source.run(preparation(section));
        // A dump has the queries of materialized views, and not their rows.
        source.run(
            source
                .run(
                    "SELECT format('REFRESH MATERIALIZED VIEW %I.%I', schemaname, matviewname) FROM"
                        + " pg_matviews WHERE ispopulated")
                .toArray(String[]::new));
        dumps.put("pg_dump 18", dump(source, NEW));
        if (source.run("SHOW server_version").equals(List.of("15.0"))) {
          dumps.put("pg_dump 15", dump(source, OLD));
        } else {
          assertTrue(
              source
                  .program(scratch, OLD.resolve("pg_dump"), "")
                  .err()
                  .contains("version mismatch"));
        }
        expected = DatabasePortrait.of(source);
      }
    }
    for (Map.Entry<String, String> dump : dumps.entrySet()) {
      try (Store store = Varve.inMemory();
          VarveServer server = PgEndpoint.serve(store, 0)) {
        assertReloads(
            expected, dump.getValue(), PgEndpoint.of(server), dump.getKey() + " into Varve");
      }
      if (section.isPortable()) {
        // pg_dump 15 writes a domain's NOT NULL twice, which the manual tells to remove for
        // PostgreSQL 18.
        assertReloads(
            expected,
            dump.getValue().replaceAll("\\n\\tCONSTRAINT \\w+ NOT NULL", ""),
            emptyPostgres(),
            dump.getKey() + " into PostgreSQL");
      }
    }
  }

  private static String[] preparation(ScriptSection section) throws IOException {
    String prefix = section + " => ";
    return Files.readAllLines(Path.of("src/test/resources/dev/varve/cli/before-dump.txt")).stream()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .toArray(String[]::new);
  }

  private String dump(PgEndpoint source, Path programs) throws Exception {
    return source
            .program(scratch, programs.resolve("pg_dumpall"), "", "--roles-only")
            .clean()
            .replaceAll("(?m)^(CREATE|ALTER) ROLE \"default\".*", "")
        + source.program(scratch, programs.resolve("pg_dump"), "").clean();
  }

  private static PgEndpoint emptyPostgres() throws SQLException {
    postgres.emptyDatabase();
    PgEndpoint target = new PgEndpoint(postgres.port());
    target.run(
        target
            .run(
                "SELECT format('REVOKE %s FROM %s GRANTED BY %s CASCADE', roleid::regrole,"
                    + " member::regrole, grantor::regrole) FROM pg_auth_members WHERE grantor <>"
                    + " 10")
            .toArray(String[]::new));
    target.run(
        target
            .run("SELECT format('DROP ROLE %I', rolname) FROM pg_roles WHERE oid >= 16384")
            .toArray(String[]::new));
    return target;
  }

  private void assertReloads(List<String> expected, String dump, PgEndpoint target, String route)
      throws Exception {
    assertEquals(
        "",
        target
            .program(
                scratch,
                NEW.resolve("psql"),
                "SET client_min_messages = warning;\n" + dump,
                "-Xq",
                "-v",
                "ON_ERROR_STOP=1")
            .err(),
        route);
    List<String> gained = DatabasePortrait.of(target);
    List<String> lost = new ArrayList<>(expected);
    lost.removeIf(gained::remove);
    assertTrue(
        lost.isEmpty() && gained.isEmpty(),
        () -> route + "\nlost: " + lost + "\ngained: " + gained);
  }
}

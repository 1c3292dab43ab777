package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.check;
import static dev.varve.sql.session.Scripts.run;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.StoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class EncryptedTest {
  private static final Path STORE = Path.of("db").toAbsolutePath();
  private static final Path DELETED = Path.of("deleted").toAbsolutePath();
  private static final String OBJECTS =
      """
      CREATE SCHEMA secret_schema
      CREATE TYPE mood AS ENUM ('secret label')
      CREATE DOMAIN word AS TEXT DEFAULT 'secret default' CHECK (VALUE <> 'secret check')
      CREATE SEQUENCE secret_sequence
      CREATE TABLE t (tags TEXT[], doc JSONB, c CHAR(9), m mood, w word, PRIMARY KEY (tags, doc, c))
      MERGE INTO t USING (SELECT 1) s ON false WHEN NOT MATCHED THEN INSERT VALUES ('{secret}', '"secret"', 'secret', 'secret label')
      CREATE MATERIALIZED VIEW m AS SELECT *, 'secret text' AS s FROM t
      CREATE TEMP TABLE scratch AS SELECT * FROM m
      CREATE TABLE columns WITH (engine = columnar) AS SELECT 'secret ' || n s FROM generate_series(1, 600) n
      COMMENT ON TABLE t IS 'secret comment'
      ALTER DATABASE varve SET search_path = public, secret_schema
      """;

  private final MemoryFileSystem disk = new MemoryFileSystem();
  private final EncryptionKey key = EncryptionKey.generate();

  /// The unencrypted store shows that the search finds text in stored and in temporary files.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void no_file_holds_plain_text(boolean encrypted) throws IOException {
    disk.createDirectories(DELETED);
    try (Database database = open(encrypted)) {
      check(database, OBJECTS);
      database.store().flush();
      try (MemoryReservation others = database.store().memoryReservation();
          Session session = database.session()) {
        while (others.tryReserve(1 << 20)) {}
        run(
            session,
            "DECLARE c SCROLL CURSOR WITH HOLD FOR WITH r AS MATERIALIZED (SELECT n,"
                + " ARRAY[repeat('secret', 100) || n] a FROM generate_series(1, 4000) n) SELECT *"
                + " FROM r ORDER BY a");
        assertTrue(run(session, "FETCH LAST c").contains("secret"));
      }
    }
    List<String> revealing = revealingFiles();
    assertEquals(encrypted, revealing.isEmpty(), revealing::toString);
    assertEquals(encrypted, revealing.stream().noneMatch(file -> file.contains("spill")));
    try (Database database = open(encrypted)) {
      check(database, "SELECT m, w FROM m => secret label,secret default");
      check(database, "SELECT count(DISTINCT s), max(s) FROM columns => 600,secret 99");
    }
  }

  private Database open(boolean encrypted) {
    var builder =
        Varve.builder(STORE)
            .fileSystem(new FaultFileSystem(disk, this::observe))
            .options(StoreOptions.defaults().with("memory", "16MiB").with("segment", "64KiB"));
    return Database.owning((encrypted ? builder.key(key) : builder).open());
  }

  /// Keeps a link to every file, because a spill file loses its name as soon as it is open.
  private void observe(FileOperation operation) {
    Path file = operation.path();
    if (operation.kind() == FileOperation.Kind.DELETE && disk.exists(file)) {
      try {
        disk.link(file, DELETED.resolve(operation.index() + "-" + file.getFileName()));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private List<String> revealingFiles() throws IOException {
    List<String> names = new ArrayList<>();
    for (Path directory : List.of(STORE, DELETED)) {
      for (String name : disk.list(directory)) {
        if (new String(disk.bytes(directory.resolve(name)), ISO_8859_1).contains("secret")) {
          names.add(name);
        }
      }
    }
    return names;
  }
}

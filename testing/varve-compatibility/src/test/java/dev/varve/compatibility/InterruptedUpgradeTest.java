package dev.varve.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Store;
import dev.varve.sql.jdbc.VarveDataSource;
import dev.varve.sql.session.Database;
import dev.varve.sql.storage.CatalogRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Cuts the power before each change of a file while the layers of a store are upgraded.
final class InterruptedUpgradeTest {
  private static final Path STORE = Path.of("/store");

  private interface Check {
    void run(Store store) throws Exception;
  }

  @TempDir Path directory;
  private Path key;

  static List<Release> releases() throws IOException {
    return Release.with(Writer.PLAIN + Writer.ARCHIVE);
  }

  static List<Release> releasesWithDefinitions() throws IOException {
    return Release.with(LenientDefinitions.FILE);
  }

  static Stream<Arguments> stores() throws IOException {
    return releases().stream()
        .flatMap(release ->
            Stream.of(Writer.PLAIN, Writer.ENCRYPTED).map(kind -> Arguments.of(release, kind)));
  }

  @ParameterizedTest
  @MethodSource("stores")
  @Tag("slow")
  void all_data_is_whole(Release release, String kind) throws Exception {
    release.unpack(kind + Writer.ARCHIVE, directory);
    key = kind.equals(Writer.ENCRYPTED) ? directory.resolve(Writer.KEY_FILE) : null;
    List<Script> scripts = Script.readAll(release.file(Script.RECORDED), kind);
    interrupt(
        directory.resolve("killed"),
        store -> {
          try (Standalone server = new Standalone(store);
              Runner runner = new Runner(server, release)) {
            runner.check(scripts, Script.READ);
          }
        });
  }

  @ParameterizedTest
  @MethodSource("releasesWithDefinitions")
  void definitions_are_rewritten_once(Release release) throws Exception {
    release.unpack(LenientDefinitions.FILE, directory);
    List<String> expected = Files.readAllLines(directory.resolve("queries.txt"));
    interrupt(
        directory.resolve("store"),
        store -> {
          try (Database database = Database.on(store)) {
            assertEquals(
                expected, LenientDefinitions.answers(database, LenientDefinitions.QUERIES));
          }
        });
  }

  @ParameterizedTest
  @MethodSource("releases")
  void a_reader_changes_nothing_and_finds_the_rows_of_the_upgraded_store(Release release)
      throws Exception {
    release.unpack(Writer.PLAIN + Writer.ARCHIVE, directory);
    MemoryFileSystem disk = Release.load(directory.resolve("closed"), STORE);
    List<String> changes = Collections.synchronizedList(new ArrayList<>());
    FileSystem watched =
        new FaultFileSystem(
            disk,
            operation -> {
              if (operation.kind().changes() && !operation.path().endsWith("LOCK")) {
                changes.add(operation.toString());
              }
            });
    List<String> before;
    try (Database reader =
        Database.owning(Varve.builder(STORE).fileSystem(watched).readOnly().open())) {
      reader.register(new WordsPlugin());
      before = rows(reader);
    }
    assertEquals(List.of(), changes);
    try (Database writer = Database.owning(open(disk))) {
      writer.register(new WordsPlugin());
      assertEquals(rows(writer), before);
    }
  }

  /// Returns a digest of each table and view. Those with a TTL lose rows when they are written.
  private static List<String> rows(Database database) throws Exception {
    List<String> queries = new ArrayList<>();
    try (var connection = new VarveDataSource(database).getConnection();
        var statement = connection.createStatement();
        var names =
            statement.executeQuery(
                """
                SELECT oid::regclass::text FROM pg_class WHERE relkind IN ('r', 'v')
                AND relnamespace = 'public'::regnamespace
                AND coalesce(reloptions::text, '') NOT LIKE '%ttl=%' ORDER BY 1
                """)) {
      while (names.next()) {
        queries.add(
            "SELECT count(*) || ' ' || sum(hashtext(whole::text)) FROM %s whole"
                .formatted(names.getString(1)));
      }
    }
    assertTrue(queries.size() > 10);
    return LenientDefinitions.answers(database, queries);
  }

  private Store open(FileSystem disk) {
    return Standalone.builder(STORE, key).fileSystem(disk).mustExist().open();
  }

  /// Checks each state that a power cut can leave, and expects the catalog of a whole upgrade.
  private void interrupt(Path fixture, Check check) throws Exception {
    MemoryFileSystem disk = Release.load(fixture, STORE);
    // Recovery yields a prefix of the commits, so images with one last commit have the same data.
    Map<Long, MemoryFileSystem> images = new ConcurrentSkipListMap<>();
    CrashImage.Mode[] modes = CrashImage.Mode.values();
    AtomicBoolean upgrading = new AtomicBoolean();
    FileSystem watched =
        new FaultFileSystem(
            disk,
            operation -> {
              if (upgrading.get() && operation.kind().changes()) {
                CrashImage.Mode damage = modes[(int) (operation.index() % modes.length)];
                for (CrashImage.Mode mode : List.of(CrashImage.Mode.ALL, damage)) {
                  MemoryFileSystem image = disk.crash(new CrashImage(operation.index(), mode));
                  try (Store recovered = open(image)) {
                    images.putIfAbsent(recovered.lastSequence(), image);
                  }
                }
              }
            });
    Map<Integer, String> catalog;
    Store upgraded = open(watched);
    upgrading.set(true);
    try (Standalone _ = new Standalone(upgraded)) {
      upgrading.set(false);
      catalog = catalogOf(upgraded);
    }
    assertTrue(images.size() >= 3, "the upgrade was not interrupted");
    for (MemoryFileSystem image : images.values()) {
      try (Store store = open(image)) {
        assertEquals(List.of(), problems(store));
        assertEquals(catalog, catalogOf(store));
        check.run(store);
      }
    }
  }

  private static List<String> problems(Store store) {
    try (Database database = Database.on(store)) {
      database.register(new WordsPlugin());
      return database.verify().problems();
    }
  }

  private static Map<Integer, String> catalogOf(Store store) {
    CatalogRecords records = CatalogRecords.of(store).orElseThrow();
    assertEquals(CatalogRecords.FORMAT, records.readFormat());
    assertEquals(CatalogRecords.UPGRADE_STEPS, records.readUpgrades());
    Map<Integer, String> entries = new TreeMap<>();
    records.readEntries().forEach((id, bytes) -> entries.put(id, HexFormat.of().formatHex(bytes)));
    return entries;
  }
}

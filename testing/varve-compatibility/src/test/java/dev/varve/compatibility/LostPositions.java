package dev.varve.compatibility;

import static dev.varve.compatibility.SqlClient.run;

import dev.varve.Varve;
import dev.varve.sql.session.Database;
import java.nio.file.Path;
import java.sql.SQLException;

/// The fixture of sequences whose last values were stored together with long values. Each table has
/// the ids 1 to 3.
///
/// Releases 0.3.0 and 0.4.0 did not read such a position. In `erased`, they have also overwritten
/// it.
final class LostPositions {
  static final String FILE = "positions.zip.xz";

  private static final String VALUE = "convert_to(repeat('%d', 1100000), 'UTF8')";

  private LostPositions() {}

  static void write(Release release, Path scratch) throws Exception {
    try (Database database = open(scratch)) {
      run(
          database,
          """
          CREATE TABLE unread (id serial PRIMARY KEY, image bytea);
          CREATE TABLE erased (id bigint GENERATED ALWAYS AS IDENTITY, image bytea)\
          """);
      for (int i = 0; i < 3; i++) {
        insert(database, "unread", i);
        insert(database, "erased", i);
      }
    }
    try (Database database = open(scratch)) {
      run(database, "UPDATE erased SET image = " + VALUE.formatted(7) + " WHERE id = 1");
    }
    release.pack(FILE, scratch);
  }

  private static void insert(Database database, String table, int digit) throws SQLException {
    run(database, "INSERT INTO " + table + " (image) VALUES (" + VALUE.formatted(digit) + ")");
  }

  static Database open(Path directory) {
    return Database.owning(Varve.open(directory, Standalone.OPTIONS));
  }
}

package dev.varve.sql.setting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A session that moves to another node keeps its user, role and settings.
final class SettingsImageTest {
  @ParameterizedTest
  @CsvSource({
    "none, SET ROLE clerk",
    "none, SET SESSION AUTHORIZATION ann; SET ROLE clerk",
    "none, SET ROLE clerk; SET SESSION AUTHORIZATION ann",
    "clerk, SET TimeZone = 'Asia/Tokyo'",
    "clerk, SET SESSION AUTHORIZATION ann",
    "clerk, SET SESSION AUTHORIZATION ann; SET ROLE clerk",
    "clerk, SET ROLE NONE; SET session_replication_role = replica; SET ROLE clerk"
  })
  void the_copy_has_the_same_values(String roleAtLogin, String script) {
    try (Database database = Database.inMemory();
        Session admin = database.session()) {
      admin.execute("CREATE ROLE clerk").close();
      admin.execute("CREATE ROLE ann IN ROLE clerk").close();
      Settings first = new Settings();
      first.start("role", roleAtLogin);
      Settings second = new Settings();
      try (Session before = database.session(first)) {
        List.of(script.split("; ", -1)).forEach(sql -> before.execute(sql).close());
        first.image().start(second);
        try (Session after = database.session(second)) {
          first.image().resume(after.settings());
          assertEquals(first.showAll(), second.showAll());
        }
      }
    }
  }
}

package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import java.io.File;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
final class LocationsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          //db.varve.test:5432/app | jdbc:postgresql://
          //db.varve.test/app      | jdbc:postgresql://
          tcp://localhost/~/test   | jdbc:postgresql://
          localhost:5432/app       | jdbc:postgresql://
          [::1]:5432/app           | jdbc:postgresql://
          postgres://u@db/app      | jdbc:postgresql://
          jdbc:h2:mem:test         | jdbc:varve:mem:NAME
          :memory:                 | jdbc:varve:mem:NAME
          memory:test              | jdbc:varve:mem:NAME
          MEM:test                 | jdbc:varve:mem:NAME
          file::memory:            | jdbc:varve:mem:NAME
          h2:data                  | jdbc:varve:DIR
          file:data                | without file:
          ~                        | full path
          ~/x                      | full path
          ~user/x                  | full path
          data/${name}             | not expanded
          $HOME/x                  | not expanded
          %APPDATA%/x              | not expanded
          ' data'                  | white space
          'data '                  | white space
          """)
  void mistake_is_rejected_with_the_right_form(String location, String remedy) {
    for (String prefix : List.of("jdbc:varve:", "jdbc:varve:postgresql:")) {
      SQLException e =
          assertThrows(SQLException.class, () -> DriverManager.getConnection(prefix + location));
      assertEquals("08001", e.getSQLState());
      assertTrue(e.getMessage().contains(remedy), e.getMessage());
      assertFalse(new File(location).exists());
    }
  }

  @Test
  void ordinary_paths_are_accepted() {
    for (String path :
        List.of(
            "data",
            "my data/a~b",
            "../x",
            "./~",
            "./a:b",
            "/srv/a:b",
            "C:\\db",
            "C:/db",
            "C:db",
            "memory")) {
      assertEquals("", Locations.remedy(path, false), path);
      assertEquals("", Locations.remedy(path, true), path);
    }
    assertEquals("", Locations.remedy("//host/share/db", true));
    assertEquals("", Locations.remedy("\\\\host\\c$\\db", true));
  }

  @Test
  void address_below_a_directory_is_rejected(@TempDir Path directory) {
    for (String location :
        List.of("/" + directory + "/db:5432/app", "/" + directory + "/db:5432", "/db:5432/app")) {
      assertTrue(Locations.remedy(location, false).contains("jdbc:postgresql://"), location);
    }
  }

  @Test
  void existing_store_keeps_opening(@TempDir Path directory) throws SQLException {
    Path store = directory.resolve("${name}");
    assertThrows(SQLException.class, () -> DriverManager.getConnection("jdbc:varve:" + store));
    Varve.open(store).close();
    try (Connection db = DriverManager.getConnection("jdbc:varve:" + store)) {
      assertTrue(db.isValid(0));
    }
  }
}

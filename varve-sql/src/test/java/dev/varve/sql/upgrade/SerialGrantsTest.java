package dev.varve.sql.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Scripts;
import dev.varve.sql.session.Session;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SerialGrantsTest {
  @Test
  void only_the_writers_of_an_old_serial_column_get_its_sequence() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      Scripts.check(
          database,
          """
          CREATE ROLE reader
          CREATE ROLE writer
          CREATE ROLE clerk
          CREATE TABLE old (id serial, n int)
          CREATE TABLE new (id serial, n int)
          GRANT SELECT ON old, new TO reader
          GRANT INSERT ON old, new TO writer
          GRANT INSERT (n) ON old, new TO clerk
          """);
      Catalog catalog = session.schema().catalog();
      Entry old =
          catalog.entries().stream().filter(e -> e.name().equals("old_id_seq")).findAny().get();
      List<Entry> changed = SerialGrants.of(catalog, id -> id != old.id());
      assertEquals(List.of("old_id_seq"), changed.stream().map(Entry::name).toList());
      assertEquals(Set.of("writer", "clerk"), changed.getFirst().grants().roles());
      assertEquals(List.of(), SerialGrants.of(catalog, _ -> true));
    }
  }
}

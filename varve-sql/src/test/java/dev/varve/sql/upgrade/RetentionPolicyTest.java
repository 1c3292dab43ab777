package dev.varve.sql.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RetentionPolicyTest {
  @Test
  void the_installed_function_gets_the_unit_of_its_ttl() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      session.execute("CREATE EXTENSION timescaledb").close();
      Catalog catalog = session.schema().catalog();
      Entry entry =
          catalog.entries().stream()
              .filter(e -> e.name().equals("add_retention_policy"))
              .findAny()
              .orElseThrow();
      Routine today = (Routine) entry.definition();
      String body = ((Routine.Source) today.body()).text();
      Routine released =
          today.with(new Routine.Source("plpgsql", body.replace(" || ' seconds'", "")));
      assertNotEquals(today, released);

      List<Entry> changed =
          ExplicitDefinitions.of(
              catalog.with(entry.id(), entry.with(released)), new FunctionRegistry());
      assertEquals(
          List.of(today),
          changed.stream().map(Entry::definition).filter(each -> each.id() == entry.id()).toList());
    }
  }
}

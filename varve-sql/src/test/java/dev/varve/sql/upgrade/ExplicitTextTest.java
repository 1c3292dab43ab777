package dev.varve.sql.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ExplicitTextTest {
  private static String explicit(Session session, String sql, StoredQuery names) {
    return ExplicitText.of(
        sql,
        new ExplicitText.Use(
            () -> new Binder(session.schema(), new FunctionRegistry(), List.of()),
            (binder, text) -> binder.refine(new StoredQuery(text, names.bindings(), false)),
            false,
            null,
            false));
  }

  @Test
  void a_stored_read_of_files_still_rounds_times_even_if_its_file_is_missing() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      String former = "SELECT * FROM read_parquet('a', filename = true) a, read_csv(['b']) b";
      String rounding =
          former.replace("true)", "true, lists_as_json = true)").replace(")", ", round = 'times')");
      StoredQuery none = new StoredQuery(former, List.of(), false);
      assertEquals(rounding, explicit(session, former, none));
      assertEquals(rounding, explicit(session, rounding, none));

      session.execute("CREATE FUNCTION read_parquet(text) RETURNS int RETURN 1").close();
      String own = "SELECT * FROM read_parquet('a')";
      StoredQuery stored =
          new Binder(session.schema(), new FunctionRegistry(), List.of()).resolve(own);
      assertEquals(own, explicit(session, own, stored));
    }
  }
}

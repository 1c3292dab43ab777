package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A new built-in function must not break an application that has one of that name.
class FunctionNamesTest {
  private static ScalarFunction own(SqlType... parameters) {
    return ScalarFunction.of(SqlType.TEXT, List.of(parameters), _ -> "own");
  }

  @Test
  void functions_of_the_application_come_before_newer_built_in_ones() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      database.functions().register("gcd", own(SqlType.BIGINT, SqlType.BIGINT));
      database.functions().register("to_char", own(SqlType.DOUBLE, SqlType.TEXT));
      database.functions().register("int4", own(SqlType.TEXT));
      assertEquals(
          "own,own,own,2024",
          run(
              session,
              "SELECT gcd(4, 6), to_char(1::float8, '9'), int4('1'), to_char(date '2024-01-01',"
                  + " 'YYYY')"));
      assertThrows(
          SqlException.class,
          () -> database.functions().register("gcd", own(SqlType.BIGINT, SqlType.BIGINT)));
    }
  }
}

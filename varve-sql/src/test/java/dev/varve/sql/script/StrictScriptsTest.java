package dev.varve.sql.script;

import dev.varve.sql.session.Database;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Plays the SQL scripts under `varve.strict`, which must reject nothing that PostgreSQL accepts.
@Tag("slow")
class StrictScriptsTest {
  static List<String> names() throws IOException {
    return SqlScriptsTest.share("STRICT");
  }

  /// A section is compared up to the first change that only Varve accepts, since the rest may build
  /// on that.
  @ParameterizedTest
  @MethodSource("names")
  void results_match_the_script(String name) throws IOException, SQLException {
    AtomicBoolean diverged = new AtomicBoolean();
    SqlScriptsTest.read(name)
        .check(
            () -> {
              diverged.set(false);
              Database database = Database.inMemory();
              database.makeStrictIfNew();
              return new VarveInterpreter(database);
            },
            (step, actual) -> {
              boolean own =
                  step.marker().equals("@varve")
                      || (!step.result().equals(step.expected())
                          && (step.result().startsWith("error") || step.result().equals(actual)));
              if (own && !step.call().startsWith("SELECT")) {
                diverged.set(true);
              }
              return own || diverged.get();
            });
  }
}
